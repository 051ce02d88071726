// The search box in the header, which finds any topic, group or subject.
import { address } from './address.js';
import { lines } from './api.js';
import { badge, element, main } from './dom.js';
import { number } from './format.js';
import { matcher } from './list.js';

const MAX_SHOWN = 10;
const KINDS = [['topics', 'topic', 'topic'], ['groups', 'group', 'group'], ['subjects', 'subject', 'schema']];

export function startSearch() {
  const box = document.getElementById('search');
  const results = document.getElementById('results');
  const note = document.getElementById('search-note');
  let loading = new AbortController();
  /** For each kind, its names, or why they are missing. */
  let kinds = [];
  let shown = [];
  let active = 0;
  /** Whether Enter was pressed while names were still on their way. */
  let isWaiting = false;

  const go = (found) => {
    box.value = '';
    main.focus({ preventScroll: true });
    location.hash = found.href;
  };
  const render = () => {
    const text = box.value.trim().toLowerCase();
    const matches = matcher(text);
    const rank = ({ name }) => (name.toLowerCase() === text ? 0 : name.toLowerCase().startsWith(text) ? 1 : 2);
    const found = text ? kinds.flatMap((kind) => kind.names.filter((each) => matches(each.name))) : [];
    shown = found.sort((a, b) => rank(a) - rank(b) || a.name.length - b.name.length).slice(0, MAX_SHOWN);
    active = Math.max(0, Math.min(active, shown.length - 1));
    const isLoading = kinds.some((kind) => kind.isLoading);
    results.replaceChildren(...shown.map((each, index) => element('li', {
      id: `result-${index}`,
      role: 'option',
      'aria-selected': String(index === active),
      onclick: () => go(each),
    }, element('span', {}, each.name), ' ', badge(each.kind))));
    note.textContent = [
      isLoading ? 'Loading…' : found.length ? '' : 'Nothing has such a name.',
      found.length > MAX_SHOWN ? `${number.format(found.length - MAX_SHOWN)} more match.` : '',
      ...kinds.map((kind) => kind.failure),
    ].filter(Boolean).join(' ');
    results.parentNode.hidden = !text;
    box.ariaExpanded = String(Boolean(text));
    box.setAttribute('aria-activedescendant', shown.length ? `result-${active}` : '');
    if (isWaiting && !isLoading) {
      isWaiting = false;
      if (shown.length) {
        go(shown[0]);
      }
    }
  };
  const load = async (state, [of, kind, page], signal) => {
    try {
      for await (const { name } of lines('names', { of }, undefined, signal)) {
        state.names.push({ name, kind, href: address(page, name) });
      }
    } catch (failure) {
      state.failure = state.names.length ? failure.message : `The ${of} are left out: ${failure.message}`;
    }
    state.isLoading = false;
    if (!signal.aborted) {
      render();
    }
  };

  // The names are loaded for each search, since topics come and go, and so do users.
  box.addEventListener('focus', () => {
    loading = new AbortController();
    kinds = KINDS.map(() => ({ names: [], isLoading: true }));
    KINDS.forEach((kind, index) => load(kinds[index], kind, loading.signal));
    render();
  });
  box.addEventListener('blur', () => {
    loading.abort();
    isWaiting = false;
    results.parentNode.hidden = true;
    box.ariaExpanded = 'false';
  });
  box.addEventListener('input', () => {
    active = 0;
    isWaiting = false;
    render();
  });
  box.addEventListener('keydown', (event) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step && shown.length) {
      event.preventDefault();
      active = (active + step + shown.length) % shown.length;
      render();
    } else if (event.key === 'Enter' && !event.isComposing) {
      isWaiting = active === 0 && kinds.some((kind) => kind.isLoading) && shown[0]?.name !== box.value.trim();
      if (!isWaiting && shown.length) {
        go(shown[active]);
      }
    } else if (event.key === 'Escape') {
      box.value = '';
      main.focus({ preventScroll: true });
    }
  });
  // A click on a result must not take the focus, which would close the list first.
  results.parentNode.addEventListener('mousedown', (event) => event.preventDefault());
  addEventListener('keydown', (event) => {
    const hasModifier = event.ctrlKey || event.metaKey;
    if ((event.key === 'k' && hasModifier) || (event.key === '/' && !hasModifier && !event.target.matches('input, textarea, select'))) {
      event.preventDefault();
      box.select();
      box.focus();
    }
  });
}
