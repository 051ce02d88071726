// The list of subjects, and the page of one subject.
import { all, change } from './api.js';
import { MAX_ROWS, attempt, badge, button, choice, element, field, form, link, main, number, option, say, showCommand, table } from './dom.js';

const LEVELS = ['BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE', 'NONE'];

export async function showSchemas() {
  showCommand('schema', 'list');
  const [findLabel, find] = field('Name contains', { type: 'search', autocomplete: 'off' });
  const [nameLabel, name] = field('New subject', { required: true, placeholder: 'orders-value', autocomplete: 'off' });
  const list = table('Subjects', [
    ['Subject', (line) => link('schema', line.subject)],
    ['Format', (line) => badge(line.type)],
    ['Latest version', (line) => String(line.version), 'number'],
    ['ID', (line) => String(line.id), 'number'],
  ]);
  const more = element('p', { class: 'quiet' });
  main.replaceChildren(element('h1', {}, 'Schemas'), form(() => {}, findLabel), list.node, more,
    form(() => {
      location.hash = `#/schema/${encodeURIComponent(name.value)}`;
    }, nameLabel, element('button', {}, 'Write its schema')));
  const subjects = await all('subjects');
  const show = () => {
    const found = subjects.filter((line) => line.subject.toLowerCase().includes(find.value.toLowerCase()));
    list.replace(found.slice(0, MAX_ROWS));
    more.textContent = found.length > MAX_ROWS
      ? `${number.format(found.length - MAX_ROWS)} more subjects match.`
      : found.length ? '' : subjects.length ? 'There is no such subject.' : 'There are no subjects.';
  };
  find.addEventListener('input', show);
  show();
}

/** Returns the lines of the newer text, with those that were added and removed marked. */
async function differences(older, newer) {
  const { diffLines } = await import('./diff.js');
  return diffLines(`${older.trimEnd()}\n`, `${newer.trimEnd()}\n`).map(({ added, removed, value }) => {
    const [tag, mark] = added ? ['ins', '+'] : removed ? ['del', '-'] : ['span', ' '];
    return element(tag, {}, value.slice(0, -1).split('\n').map((line) => `${mark} ${line}`).join('\n'));
  });
}

/** Returns the format that a text is evidently in, if any. */
function formatOf(text) {
  if (/^\s*(syntax|edition|package|import|message)\b/m.test(text)) {
    return 'PROTOBUF';
  }
  if (/"type"\s*:\s*"record"/.test(text)) {
    return 'AVRO';
  }
  return /"\$schema"|"type"\s*:\s*"object"/.test(text) ? 'JSON' : undefined;
}

/** The form that checks and adds a version. It starts with the latest one, if there is one. */
function editor(subject, latest) {
  const [textLabel, text] = field('Schema', { rows: 12, required: true, spellcheck: 'false' }, 'full');
  const [typeLabel, type] = choice('Format', ['AVRO', 'PROTOBUF', 'JSON']);
  const [referencesLabel, references] = field('References, as JSON',
    { placeholder: '[{"name": "…", "subject": "…", "version": 1}]', autocomplete: 'off' }, 'wide');
  const problems = element('ul', { class: 'alarm' });
  text.value = latest?.text ?? '';
  type.value = latest?.type ?? 'AVRO';
  references.value = latest?.references.length ? JSON.stringify(latest.references) : '';
  let isChosen = Boolean(latest);
  type.addEventListener('change', () => {
    isChosen = true;
  });
  text.addEventListener('input', () => {
    type.value = (!isChosen && formatOf(text.value)) || type.value;
  });
  const post = (path) => {
    problems.replaceChildren();
    return change(path, { subject },
      JSON.stringify({ schema: text.value, schemaType: type.value, references: JSON.parse(references.value || '[]') }));
  };
  return element('section', {}, element('h2', {}, 'New version'),
    form(async () => {
      const { id } = await post('add-schema');
      await showSchema(subject);
      say(`The schema has the ID ${id}.`);
    }, textLabel, typeLabel, referencesLabel, button('Check', async () => {
      const verdict = await post('check-schema');
      problems.replaceChildren(...verdict.problems.map((problem) => element('li', {}, problem)));
      say(verdict.isCompatible ? 'The schema is compatible.' : 'The schema is not compatible.', !verdict.isCompatible);
    }), element('button', {}, 'Add')), problems);
}

function viewer(versions) {
  const numbers = versions.map((line, index) => [index, String(line.version)]);
  const [shownLabel, shown] = choice('Version', numbers);
  const [baseLabel, base] = choice('Differences from', [['', 'none'], ...numbers]);
  const text = element('pre', { class: 'card' }, versions[0].text);
  const show = async () => {
    const newer = versions[shown.value].text;
    text.replaceChildren(...(base.value ? await differences(versions[base.value].text, newer) : [newer]));
  };
  return element('section', { onchange: () => attempt(show) }, form(show, shownLabel, baseLabel), text);
}

export async function showSchema(subject) {
  showCommand('schema', 'get', subject);
  const [head, ...versions] = await all('subject', { subject });
  const title = element('h1', {}, subject);
  if (!head) {
    main.replaceChildren(title, element('p', { class: 'quiet' }, 'This subject has no versions.'), editor(subject));
    return;
  }
  const latest = versions.find((line) => !line.isDeleted);
  const remove = async (what, version, permanent) => {
    if (confirm(permanent ? `Delete ${what} permanently? Records that use it may become unreadable.` : `Delete ${what}?`)) {
      await change('delete-schema', { subject, version, permanent });
      await showSchema(subject);
      say(`Deleted ${what}.`);
    }
  };
  const list = table('Versions', [
    ['Version', (line) => String(line.version), 'number'],
    ['ID', (line) => String(line.id), 'number'],
    ['Format', (line) => element('span', {}, badge(line.type), ' ', line.isDeleted ? badge('deleted', 'warning') : '')],
    ['References', (line) => element('span', {},
      ...line.references.map((each) => element('div', {}, link('schema', each.subject), ` version ${each.version}`)))],
    ['', (line) => button(line.isDeleted ? 'Delete permanently' : 'Delete',
      () => remove(`version ${line.version} of ${subject}`, line.version, line.isDeleted),
      { 'aria-label': `Delete version ${line.version}${line.isDeleted ? ' permanently' : ''}` })],
  ]);
  list.replace(versions);
  const [levelLabel, level] = choice('Compatibility level', LEVELS);
  if (!LEVELS.includes(head.level)) {
    level.append(option(head.level));
  }
  level.value = head.level;
  main.replaceChildren(title, list.node,
    head.count > versions.length ? element('p', { class: 'quiet' }, `The newest ${versions.length} of ${head.count} versions.`) : '',
    viewer(versions), editor(subject, latest),
    element('h2', {}, 'Settings'),
    form(async () => {
      await change('set-level', { subject, level: level.value });
      say(`The level is ${level.value}.`);
    }, levelLabel, element('button', {}, 'Set level')),
    button(latest ? 'Delete this subject' : 'Delete this subject permanently',
      () => remove(`subject ${subject}`, '', !latest), { class: 'alarm' }));
}
