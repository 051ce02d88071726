// The list of ACLs, for the page of all and for those of a topic or a group.
import { all } from './api.js';
import { badge, element, link, section } from './dom.js';
import { list } from './list.js';

/** A resource leads to its page, and a prefix to the list of all that begin with it. */
function resource(text) {
  const [, kind, name] = /^(topic|group):(.*)$/s.exec(text) ?? [];
  if (!kind) {
    return text;
  }
  return name.endsWith('*')
    ? element('a', { href: `#/${kind}s?${new URLSearchParams({ q: name.slice(0, -1) })}` }, text) : link(kind, name, {}, text);
}

/** @param more further columns */
export const aclList = (more = [], onChange = undefined) => list('ACLs', [
  ['Principal', (line) => line.user, 'name', (line) => `${line.user} ${line.resource} ${line.operation}`],
  ['Permission', (line) => (line.isAllowed ? badge('allow', 'good') : badge('deny', 'alarm')), '', (line) => Number(line.isAllowed)],
  ['Operation', (line) => line.operation, '', (line) => line.operation],
  ['Resource', (line) => resource(line.resource), '', (line) => line.resource],
  ['Host', (line) => (line.host === '*' ? 'any' : line.host)],
  ...more,
], { id: 'acls', text: (line) => `${line.user} ${line.operation} ${line.resource}`, sort: 'Principal', empty: 'There are none.', onChange });

/** Returns the ACLs, and explains a cluster without an authorizer. */
export const loadAcls = (of) => all('rules', of).catch((failure) => {
  throw failure.message.includes('SECURITY_DISABLED') ? new Error('ACLs are off in this cluster, so every user may do everything.') : failure;
});

/** @param of the query parameter that names the topic or the group */
export function aclSection(of) {
  const acls = aclList();
  return section('ACLs that apply', async () => acls.show(await loadAcls(of)), acls.node);
}
