// The part of the overview that says what needs attention.
import { all, repeat } from './api.js';
import { badge, element, joined, withCode } from './dom.js';
import { count, number } from './format.js';

const INTERVAL_MS = 15_000;

const remedy = (line) => element('p', { class: 'quiet' }, ...withCode(`${line.remedy}.`), ' ', element('span', { class: 'docs' }, line.docs));

function problem(line) {
  const subjects = joined(line.subjects.map(({ text, link }) => element('a', { href: link }, text)));
  return element('li', { class: `card ${line.isUrgent ? 'alarm' : 'warning'}` },
    element('p', {}, element('strong', {}, `${line.title}: `), ...subjects,
      ...(line.more ? [' and ', element('a', { href: line.link }, `${number.format(line.more)} more`)] : [])),
    remedy(line));
}

function folded(name, tone, summary, items) {
  return element('li', { class: `card ${tone}` },
    element('details', { 'data-name': name }, element('summary', {}, ...summary), element('ul', {}, ...items)));
}

function checklist(failed) {
  const critical = failed.filter((line) => line.isUrgent).length;
  return folded('checklist', 'warning', [
    element('strong', {}, `The checklist for production has ${count(failed.length, 'finding')}`),
    `${critical ? ` (${critical} critical)` : ''}: ${failed.map((line) => line.check).join(', ')}`,
  ], failed.map((line) => element('li', {},
    element('p', {}, badge(line.check, line.isUrgent ? 'alarm' : 'warning'), ` ${line.found}`), remedy(line))));
}

function gaps(unchecked) {
  const reasons = Map.groupBy(unchecked, (line) => line.why);
  return folded('gaps', 'quiet', [`Not checked: ${[...new Set(unchecked.map((line) => line.unchecked))].join(', ')}`],
    [...reasons].map(([why, found]) => element('li', {}, `${found.map((line) => line.unchecked).join(', ')}: ${why}`)));
}

function items(found) {
  const urgentFirst = (a, b) => b.isUrgent - a.isUrgent;
  const problems = found.filter((line) => line.attention).sort(urgentFirst);
  const failed = found.filter((line) => line.found).sort(urgentFirst);
  const unchecked = found.filter((line) => line.unchecked);
  const scope = found.some((line) => line.isRestricted) ? ' that your ACLs let you see' : unchecked.length ? ' that could be checked' : '';
  return [
    ...problems.map(problem),
    ...(failed.length ? [checklist(failed)] : []),
    ...(problems.length || failed.length ? [] : [element('li', { class: 'card good' }, element('strong', {}, `Nothing${scope} needs attention.`))]),
    ...(unchecked.length ? [gaps(unchecked)] : []),
  ];
}

export function attention() {
  const node = element('ul', { class: 'attention', 'aria-label': 'What needs attention' },
    element('li', { class: 'card quiet' }, 'Checking the cluster…'));
  /** A refresh keeps what the user has unfolded, and the keyboard focus. */
  const show = (children) => {
    const open = [...node.querySelectorAll('details[open]')].map((each) => each.dataset.name);
    const identity = (each) => each.getAttribute('href') ?? each.parentNode.dataset.name;
    const focused = node.querySelector(':focus');
    node.replaceChildren(...children);
    node.querySelectorAll('details').forEach((each) => each.toggleAttribute('open', open.includes(each.dataset.name)));
    [...node.querySelectorAll('a, summary')].find((each) => focused && identity(each) === identity(focused))?.focus({ preventScroll: true });
  };
  repeat(async () => show(items(await all('attention'))),
    (failure) => show([element('li', { class: 'card alarm' }, `The state of the cluster is unknown: ${failure.message}`)]), INTERVAL_MS);
  return node;
}
