// The address of a page: `#/page/name/tab?parameters`. Searches and filters are in the parameters,
// so that a link shows the same to somebody else.

export function route() {
  const [path, query = ''] = location.hash.split(/\?(.*)/s);
  const [, page, name = '', tab = ''] = path.split('/');
  return { path, page: page || 'overview', name, tab, parameters: new URLSearchParams(query) };
}

export const parameter = (name, otherwise = '') => route().parameters.get(name) ?? otherwise;

function withParameters(path, parameters) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== '' && value !== undefined));
  return query.size ? `${path}?${query}` : path;
}

/** Returns the address of a topic, a group, a node or a subject. */
export const address = (page, name, { tab = '', ...parameters } = {}) =>
  withParameters(`#/${page}/${encodeURIComponent(name)}${tab && `/${tab}`}`, parameters);

/** Changes parameters without loading the page again. With `isStep`, Back returns to the former ones. */
export function remember(changed, isStep = false) {
  const { path, parameters } = route();
  const next = withParameters(path || '#/overview', { ...Object.fromEntries(parameters), ...changed });
  if (next !== location.hash) {
    history[isStep ? 'pushState' : 'replaceState'](null, '', next);
  }
}
