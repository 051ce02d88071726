// The form that sends a record. A key or a value of the server is null, or has `text` or `base64`.
import { all, change } from './api.js';
import { operand, showCommand } from './command.js';
import { choice, element, field, form, option, say } from './dom.js';

const wire = (part) => (part === null ? null : part.text ?? { base64: part.base64 });
const typed = (text) => (/^\{"base64":"[^"]*"\}$/.test(text) ? JSON.parse(text) : text);
const editable = (part) => (part === null ? '' : part.text ?? JSON.stringify(wire(part)));

export const headerLines = (headers) =>
  headers.map(([name, part]) => (part === null ? name : `${name}: ${editable(part)}`)).join('\n');

function parseHeaders(text) {
  return text.split('\n').filter((line) => line.trim()).map((line) => {
    const colon = line.indexOf(':');
    return colon < 0 ? [line.trim(), null] : [line.slice(0, colon).trim(), typed(line.slice(colon + 1).trim())];
  });
}

/** Returns the fields of a key or value with a schema. The JSON goes as typed, to keep its digits. */
function encoded(name, text, schema) {
  try {
    JSON.parse(text);
  } catch (failure) {
    throw new Error(`A ${name} with a schema must be JSON: ${failure.message}`);
  }
  return [`"${name}":${text}`, `"${name}Schema":${JSON.stringify(/^\d+$/.test(schema) ? Number(schema) : schema)}`];
}

export function sendForm(topic) {
  const [keyLabel, key] = field('Key', { autocomplete: 'off' }, 'wide');
  const [headersLabel, headers] = field('Headers, as name: value', { rows: 1 }, 'wide');
  const [valueLabel, value] = field('Value', { rows: 4 }, 'full');
  const [tombstoneLabel, tombstone] = field('tombstone (null value)', { type: 'checkbox' }, 'check');
  const [keySchemaLabel, keySchema] = choice('Key schema', [['', 'none']]);
  const [valueSchemaLabel, valueSchema] = choice('Value schema', [['', 'none']]);
  const [messageLabel, message] = field('Protobuf message', { placeholder: 'the first', autocomplete: 'off' });
  const note = element('p', { class: 'quiet' });
  const refresh = () => {
    value.disabled = tombstone.checked;
    valueSchema.disabled = tombstone.checked;
    messageLabel.hidden = !valueSchema.value || !(message.value || valueSchema.selectedOptions[0].text.includes('PROTOBUF'));
  };
  tombstone.addEventListener('change', refresh);
  valueSchema.addEventListener('change', () => {
    message.value = '';
    refresh();
  });
  refresh();

  // A field cannot hold every byte, so what was copied and not edited is sent as it was stored.
  const copied = new Map();
  const fill = (input, text, original) => {
    input.value = text;
    copied.set(input, { text: input.value, original });
  };
  const content = (input, parse) =>
    (copied.get(input)?.text === input.value ? copied.get(input).original : parse(input.value));
  let keyMessage;

  const send = async () => {
    const plain = (name, part) => [`"${name}":${JSON.stringify(part)}`];
    const hasKeySchema = keySchema.value && key.value;
    const hasValueSchema = valueSchema.value && !tombstone.checked;
    const fields = [
      hasKeySchema ? encoded('key', key.value, keySchema.value) : plain('key', content(key, (text) => (text ? typed(text) : null))),
      hasValueSchema ? encoded('value', value.value, valueSchema.value) : plain('value', tombstone.checked ? null : content(value, typed)),
      hasKeySchema && keyMessage ? plain('keyMessage', keyMessage) : [],
      hasValueSchema && message.value ? plain('valueMessage', message.value) : [],
      plain('headers', content(headers, parseHeaders)),
    ];
    showCommand('produce', operand(topic), '-i', 'jsonl');
    const answer = await change('send', { topic }, `{${fields.flat().join(',')}}`);
    say(`Sent to ${answer.place}.`);
  };
  keySchema.addEventListener('change', () => {
    keyMessage = undefined;
  });

  const offer = (select, id, text) => {
    if (![...select.options].some((each) => each.value === id)) {
      select.append(option([id, text]));
    }
  };
  // The registry is asked only when the form is used, so that reading does not depend on it.
  const loadSchemas = async () => {
    for (const [select, subject] of [[valueSchema, `${topic}-value`], [keySchema, `${topic}-key`]]) {
      (await all('subject', { subject })).filter((line) => line.version && !line.isDeleted)
        .forEach((line) => offer(select, String(line.id), `version ${line.version}, ${line.type}`));
    }
  };
  const node = element('section', { 'aria-label': 'Send a record' },
    form(send, keyLabel, headersLabel, valueLabel, keySchemaLabel, valueSchemaLabel, messageLabel, tombstoneLabel,
      element('button', {}, 'Send')), note);
  let loading;
  for (const event of ['focusin', 'pointerenter']) {
    node.addEventListener(event, () => {
      loading ??= loadSchemas().catch((failure) => {
        note.textContent = `Schemas cannot be listed: ${failure.message}`;
      });
    });
  }
  return {
    node,
    copy: (record) => {
      for (const [input, select, part] of [[key, keySchema, record.key], [value, valueSchema, record.value]]) {
        const id = String(part?.schema ?? '');
        fill(input, editable(part), part === null && input === value ? '' : wire(part));
        offer(select, id, `schema ${id}`);
        select.value = id;
      }
      fill(headers, headerLines(record.headers), record.headers.map(([name, part]) => [name, wire(part)]));
      keyMessage = record.key?.message;
      message.value = record.value?.message ?? '';
      tombstone.checked = record.value === null;
      refresh();
      (tombstone.checked ? key : value).focus();
    },
  };
}
