// Prints the rows of a table in a directory as lines of JSON: node read.js METADATA-FILE
const fs = require('node:fs');
const { fileURLToPath } = require('node:url');

// icebird reads everything with fetch. This one knows only files.
globalThis.fetch = async (url, init = {}) => {
  const bytes = fs.readFileSync(fileURLToPath(url));
  const range = /bytes=(\d+)-(\d*)/.exec(new Headers(init.headers).get('range') ?? '');
  return range
    ? new Response(bytes.subarray(Number(range[1]), range[2] ? Number(range[2]) + 1 : undefined), { status: 206 })
    : new Response(bytes);
};

import('icebird').then(async ({ icebergRead }) => {
  const metadata = JSON.parse(fs.readFileSync(fileURLToPath(process.argv[2]), 'utf8'));
  for (const row of await icebergRead({ tableUrl: metadata.location, metadata })) {
    console.log(JSON.stringify(row, (_, value) => (typeof value === 'bigint' ? Number(value) : value)));
  }
});
