// A table with search, sorting and paging, which keeps its state in the address.
import { parameter, remember } from './address.js';
import { button, choice, element, table } from './dom.js';
import { number } from './format.js';

const PAGE_SIZE = 50;
/** A list of at most this many rows needs no search box, unless it is the subject of its page. */
const FEW = 10;
const PREVIEW_AFTER_MS = 250;
const collator = new Intl.Collator(undefined, { numeric: true });

const slug = (title) => title.toLowerCase().replace(/\W+/g, '-');

/** Returns a test for names that contain a text in any case, with the wildcards of the commands. */
export function matcher(text) {
  const parts = text.split('*').map((part) =>
    new RegExp(part.replace(/[.+^${}()|[\]\\]/g, '\\$&').replaceAll('?', '.'), 'isu'));
  // One expression for all parts would backtrack without bounds.
  return (name) => {
    let rest = name;
    return parts.every((part) => {
      const found = part.exec(rest);
      rest = found ? rest.slice(found.index + found[0].length) : rest;
      return found;
    });
  };
}

/**
 * @param columns as for `table`, with a fourth item for those that sort: a function that returns a number or a text
 * @param options.text returns the text of a line that is searched
 * @param options.sort the title of the column that sorts at first
 * @param options.empty the text for a list without lines
 * @param options.id begins the parameters of a list that shares its page with others
 * @param options.filters checkboxes, each with its parameter, its label, and a test that gets a line and the state of the box
 * @param options.onChange gets the search text and the parameters of the checked boxes
 */
export function list(caption, columns, { text, sort = '', empty, id = '', filters = [], onChange = () => {} }) {
  const key = (name) => (id ? `${id}-${name}` : name);
  const sortable = columns.filter(([, , , by]) => by);
  /** Numbers sort from the largest at first, and texts from A. */
  const firstOrder = ([name, , kind = '']) => `${kind.includes('number') && !kind.includes('ascending') ? '-' : ''}${slug(name)}`;
  const usual = sortable.filter(([name]) => name === sort).map(firstOrder)[0] ?? '';
  const state = { order: parameter(key('sort'), usual), page: Math.trunc(Number(parameter(key('page')))) || 1 };
  let lines;
  /** Whether the lines have only their names so far. */
  let isPreview = false;

  const pending = () => element('span', { class: 'quiet pending' }, '…');
  const grid = table(caption, columns.map(([name, cell, kind], index) => [name, (line) => (isPreview && index ? pending() : cell(line)), kind]));
  const search = element('input', { type: 'search', autocomplete: 'off', placeholder: 'Filter', 'aria-label': `Filter ${caption}` });
  search.value = parameter(key('q'));
  const boxes = filters.map(([name, label, test]) => {
    const box = element('input', { type: 'checkbox', checked: parameter(key(name)) === 'yes' });
    return { name, test, box, node: element('label', { class: 'check' }, label, box) };
  });
  // A phone shows no headings to click.
  const [orderLabel, order] = choice('Sort by', sortable.map((column) => [firstOrder(column), column[0]]));
  orderLabel.className = 'phone-only';
  const controls = element('div', { class: 'row controls', hidden: Boolean(id) }, search, ...boxes.map((each) => each.node), sortable.length ? orderLabel : '');
  const status = element('span', { class: 'quiet', 'aria-live': 'polite' });
  const turn = (label, pages) => button(label, () => {
    change({ page: state.page + pages });
    // The button that was pressed is disabled on the first or the last page.
    [previous, next].find((each) => !each.disabled && (previous.disabled || next.disabled))?.focus({ preventScroll: true });
    node.scrollIntoView({ block: 'start' });
  }, { 'aria-label': `${label} page of ${caption}` });
  const previous = turn('Previous', -1);
  const next = turn('Next', 1);
  const pager = element('p', { class: 'row pager', hidden: true }, status, previous, next);
  const none = element('p', { class: 'card quiet empty', hidden: true });
  const node = element('div', { class: 'list' }, controls, grid.node, none, pager);
  grid.node.hidden = true;

  const sorted = (found) => {
    const by = sortable.find(([name]) => slug(name) === state.order.replace(/^-/, ''))?.[3];
    const sign = state.order.startsWith('-') ? -1 : 1;
    const compare = (a, b) => (typeof a === 'string' ? collator.compare(a, b) : (a > b) - (a < b));
    return by && (!isPreview || by === columns[0][3]) ? found.sort((a, b) => sign * compare(by(a), by(b))) : found;
  };
  const render = () => {
    const matches = matcher(search.value);
    const found = sorted(lines.filter((line) => matches(text(line)) && boxes.every(({ test, box }) => test(line, box.checked))));
    state.page = Math.max(1, Math.min(state.page, Math.ceil(found.length / PAGE_SIZE)));
    const first = (state.page - 1) * PAGE_SIZE;
    const shown = found.slice(first, first + PAGE_SIZE);
    grid.replace(shown);
    grid.node.hidden = !shown.length;
    none.hidden = shown.length > 0;
    none.textContent = search.value || boxes.some(({ box }) => box.checked) ? 'Nothing matches the filter.' : empty;
    controls.hidden = Boolean(id) && lines.length <= FEW && !search.value;
    pager.hidden = found.length <= FEW;
    status.textContent = found.length > PAGE_SIZE
      ? `${number.format(first + 1)}–${number.format(first + shown.length)} of ${number.format(found.length)}` : `${found.length} in all`;
    previous.disabled = state.page === 1;
    next.disabled = first + PAGE_SIZE >= found.length;
    previous.hidden = next.hidden = found.length <= PAGE_SIZE;
    order.value = state.order;
    columns.forEach(([name], index) => {
      grid.head.cells[index].ariaSort = { [slug(name)]: 'ascending', [`-${slug(name)}`]: 'descending' }[state.order || '-none-'] ?? null;
    });
  };
  const report = () => onChange(search.value, new Set(boxes.filter(({ box }) => box.checked).map(({ name }) => name)));
  const change = (changed) => {
    Object.assign(state, { page: 1 }, changed);
    if (lines) {
      render();
    }
    remember({
      [key('q')]: search.value,
      [key('sort')]: state.order === usual ? '' : state.order,
      [key('page')]: state.page > 1 ? state.page : '',
      ...Object.fromEntries(boxes.map(({ name, box }) => [key(name), box.checked ? 'yes' : ''])),
    });
    report();
  };

  search.addEventListener('input', () => change());
  boxes.forEach(({ box }) => box.addEventListener('change', () => change()));
  order.addEventListener('change', () => change({ order: order.value }));
  for (const column of sortable) {
    const reversed = () => (state.order.startsWith('-') ? state.order.slice(1) : `-${state.order}`);
    grid.head.cells[columns.indexOf(column)].replaceChildren(button(column[0], () =>
      change({ order: state.order.replace(/^-/, '') === slug(column[0]) ? reversed() : firstOrder(column) })));
  }
  report();
  return {
    node,
    show: (found) => {
      [lines, isPreview] = [found, false];
      render();
    },
    /**
     * Shows the lines of `loading`. If they take long, as in a large cluster, it shows their names meanwhile.
     * @param loadNames returns lines with what the first column and the filters need
     */
    load: async (loading, loadNames) => {
      let isLoading = true;
      const timer = setTimeout(async () => {
        const names = await loadNames().catch(() => []); // `loading` reports the failure
        if (isLoading && names.length) {
          [lines, isPreview] = [names, true];
          render();
        }
      }, PREVIEW_AFTER_MS);
      try {
        [lines, isPreview] = [await loading, false];
        render();
        return lines;
      } finally {
        isLoading = false;
        clearTimeout(timer);
      }
    },
    /** Like `show`, but leaves the rows alone while one has the keyboard focus. */
    refresh: (found) => {
      lines = found;
      if (!grid.node.querySelector('tbody :focus')) {
        render();
      }
    },
  };
}
