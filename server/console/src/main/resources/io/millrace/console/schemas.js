// The list of subjects, and the page of one subject.
import { address, parameter, remember } from './address.js';
import { all, change } from './api.js';
import { matching, operand, showCommand } from './command.js';
import { attempt, badge, button, choice, element, facts, field, form, link, main, option, say, table, title } from './dom.js';
import { list } from './list.js';

const LEVELS = ['BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE', 'NONE'];

export async function showSchemas() {
  const [nameLabel, name] = field('New subject', { required: true, placeholder: 'orders-value', autocomplete: 'off' });
  const subjects = list('Subjects', [
    ['Subject', (line) => link('schema', line.subject), 'name', (line) => line.subject],
    ['Format', (line) => badge(line.type), '', (line) => line.type],
    ['Latest version', (line) => String(line.version), 'number', (line) => line.version],
    ['ID', (line) => String(line.id), 'number', (line) => line.id],
  ], {
    text: (line) => line.subject,
    sort: 'Subject',
    empty: 'There are no subjects.',
    onChange: (text) => showCommand('schema', 'list', ...matching(text)),
  });
  main.replaceChildren(title('Schemas', {
    actions: [form(() => {
      location.hash = address('schema', name.value);
    }, nameLabel, element('button', {}, 'Write its schema'))],
  }), subjects.node);
  subjects.show(await all('subjects'));
}

/** Leads from the schema ID of a record to a version that has it, of the record's topic if possible. */
export async function showSchemaId(id) {
  const uses = await all('schema-uses', { id });
  const use = uses.find((line) => line.subject.startsWith(`${parameter('topic')}-`)) ?? uses[0];
  if (!use) {
    throw new Error(`No subject that you may see has the schema ${id}.`);
  }
  location.replace(address('schema', use.subject, { version: use.version }));
}

/** Returns the line below the title, with the topic whose keys or values a subject describes. */
function subjectFacts(subject, head) {
  const { node, set } = facts('Versions', 'Compatibility', 'Topic');
  set('Versions', String(head.count));
  set('Compatibility', head.level);
  const [, topic] = /^(.+)-(?:key|value)$/.exec(subject) ?? [];
  if (topic) {
    // Without such a topic there is nothing to lead to.
    all('names', { of: 'topics' }).then((found) => found.some((line) => line.name === topic) && set('Topic', link('topic', topic)), () => {});
  }
  return { node, set };
}

/** Returns the lines of the newer text, with those that were added and removed marked. */
async function differences(older, newer) {
  // The library's only single-file build exports nothing, and sets a global.
  await import('./diff.js');
  const { diffLines } = globalThis.Diff;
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
      remember({ version: '', from: '' });
      await showSchema(subject);
      say(`The schema has the ID ${id}.`);
    }, textLabel, typeLabel, referencesLabel, button('Check', async () => {
      const verdict = await post('check-schema');
      problems.replaceChildren(...verdict.problems.map((problem) => element('li', {}, problem)));
      say(verdict.isCompatible ? 'The schema is compatible.' : 'The schema is not compatible.', !verdict.isCompatible);
    }), element('button', {}, 'Add')), problems);
}

function viewer(subject, versions) {
  const numbers = versions.map((line, index) => [index, String(line.version)]);
  const [shownLabel, shown] = choice('Version', numbers);
  const [baseLabel, base] = choice('Differences from', [['', 'none'], ...numbers]);
  const text = element('pre', { class: 'card', tabindex: '0' });
  const indexOf = (name) => versions.findIndex((line) => String(line.version) === parameter(name));
  shown.value = Math.max(0, indexOf('version'));
  base.value = indexOf('from') < 0 ? '' : indexOf('from');
  const missing = parameter('version') && indexOf('version') < 0
    ? element('p', { class: 'warning' }, `Version ${parameter('version')} is not among those below. The command at the bottom gets it.`) : '';
  const show = async () => {
    showCommand('schema', 'get', operand(subject), ...(parameter('version') ? [operand(parameter('version'))] : []));
    const newer = versions[shown.value].text;
    text.replaceChildren(...(base.value ? await differences(versions[base.value].text, newer) : [newer]));
    text.scrollTop = (text.querySelector('ins, del')?.offsetTop ?? 0) - text.clientHeight / 2;
  };
  const choose = () => {
    remember({ version: versions[shown.value].version, from: versions[base.value]?.version ?? '' });
    return show();
  };
  attempt(show);
  return element('section', { onchange: () => attempt(choose) }, missing, form(choose, shownLabel, baseLabel), text);
}

export async function showSchema(subject) {
  showCommand('schema', 'get', operand(subject));
  const [head, ...versions] = await all('subject', { subject });
  const heading = title(subject, { parent: ['Schemas', '#/schemas'] });
  if (!head) {
    main.replaceChildren(heading, element('p', { class: 'quiet' }, 'This subject has no versions.'), editor(subject));
    return;
  }
  const latest = versions.find((line) => !line.isDeleted);
  const remove = async (what, version, permanent) => {
    if (confirm(permanent ? `Delete ${what} permanently? Records that use it may become unreadable.` : `Delete ${what}?`)) {
      await change('delete-schema', { subject, version, permanent });
      remember({ version: '', from: '' });
      await showSchema(subject);
      say(`Deleted ${what}.`);
    }
  };
  const rows = table('Versions', [
    ['Version', (line) => String(line.version), 'number'],
    ['ID', (line) => String(line.id), 'number'],
    ['Format', (line) => element('span', {}, badge(line.type), ' ', line.isDeleted ? badge('deleted', 'warning') : '')],
    ['References', (line) => element('span', {},
      ...line.references.map((each) => element('div', {}, link('schema', each.subject, { version: each.version }), ` version ${each.version}`)))],
    ['', (line) => button(line.isDeleted ? 'Delete permanently' : 'Delete',
      () => remove(`version ${line.version} of ${subject}`, line.version, line.isDeleted),
      { 'aria-label': `Delete version ${line.version}${line.isDeleted ? ' permanently' : ''}` })],
  ]);
  rows.replace(versions);
  const summary = subjectFacts(subject, head);
  const [levelLabel, level] = choice('Compatibility level', LEVELS);
  if (!LEVELS.includes(head.level)) {
    level.append(option(head.level));
  }
  level.value = head.level;
  main.replaceChildren(heading, summary.node, viewer(subject, versions), element('h2', {}, 'Versions'), rows.node,
    head.count > versions.length ? element('p', { class: 'quiet' }, `The newest ${versions.length} of ${head.count} versions.`) : '',
    editor(subject, latest),
    element('h2', {}, 'Settings'),
    form(async () => {
      await change('set-level', { subject, level: level.value });
      summary.set('Compatibility', level.value);
      say(`The level is ${level.value}.`);
    }, levelLabel, element('button', {}, 'Set level')),
    button(latest ? 'Delete this subject' : 'Delete this subject permanently',
      () => remove(`subject ${subject}`, '', !latest), { class: 'alarm' }));
}
