// Charts of the history that the brokers keep. A chart has a line for each of its `metrics`, or one
// for each topic, group or partition that has the metric `each`.
import { all, pageSignal, repeat } from './api.js';
import { choice, element } from './dom.js';
import { compact, duration, size } from './format.js';

const BYTES = { title: 'Bytes per second', unit: 'bytes', metrics: { 'bytes-in': 'in', 'bytes-out': 'out' } };
const RECORDS = { title: 'Records per second', unit: 'count', metrics: { 'records-in': 'in', 'records-out': 'out (estimate)' } };

export const TRAFFIC = [
  BYTES,
  RECORDS,
  { title: 'Produce latency', unit: 'ms', metrics: { 'produce-p50-ms': 'p50', 'produce-p99-ms': 'p99' } },
].map((chart) => ({ ...chart, kind: 'node' }));

export const OF_TOPIC = [
  { ...BYTES, kind: 'topic' },
  { ...RECORDS, kind: 'topic' },
  { title: 'Skew: records in per second, by partition', kind: 'partition', unit: 'count', each: 'records-in' },
];

export const LAG = [
  { title: 'Lag in time', kind: 'group', unit: 'seconds', each: 'lag-seconds' },
  { title: 'Lag in records', kind: 'group', unit: 'count', each: 'lag-records' },
];

const COLORS = ['#2f81d6', '#e0791a', '#2a9d63', '#b35cd1', '#d9485f', '#14a3b3', '#a38f12', '#7d8590'];
const DAY = '86400';
const HEIGHT = 150;
const MIN_POINTS = 30;
const TICK_SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 240, 360, 720].map((minutes) => minutes * 60);
/** The steps of an axis of times, which are round in the unit of its labels. */
const TICK_MS = [
  ...[0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500],
  ...[1, 2, 5, 10, 15, 30].flatMap((amount) => [amount * 1000, amount * 60_000]),
  ...[1, 2, 3, 6, 12].map((hours) => hours * 3_600_000),
  ...[1, 2, 5, 10, 20, 50, 100, 500, 1000, 10_000].map((days) => days * 86_400_000),
].sort((a, b) => a - b);
const TICKS = { ms: TICK_MS, seconds: TICK_MS.map((ms) => ms / 1000) };
/** Each formats a value, and gets the largest one of an axis too. */
const UNITS = {
  bytes: (value) => size(value),
  count: (value) => compact(value),
  ms: duration,
  seconds: (value, largest) => duration(value * 1000, largest && largest * 1000),
};

/** The range is kept from page to page. */
let seconds = '900';
let library;

function loadLibrary() {
  library ??= Promise.all([
    import('./uplot.js'),
    new Promise((onload, onerror) => {
      document.head.append(element('link', { rel: 'stylesheet', href: 'uplot.css', onload, onerror }));
    }),
  ]).then(([module]) => module.default, () => {
    library = undefined;
    throw new Error('The library for charts could not be loaded.');
  });
  return library;
}

/** Returns the series of a chart with their labels, and how many smaller ones were left out. */
function select(chart, found) {
  if (chart.metrics) {
    const shown = Object.entries(chart.metrics).flatMap(([metric, label]) =>
      found.filter((line) => line.metric === metric).map((line) => ({ ...line, label })));
    return { shown, leftOut: 0 };
  }
  const sum = (line) => line.values.reduce((total, value) => total + value, 0);
  const matching = found.filter((line) => line.metric === chart.each && sum(line) > 0).sort((a, b) => sum(b) - sum(a));
  const shown = matching.slice(0, COLORS.length)
    .map((line) => ({ ...line, label: line.partition < 0 ? line.subject : `partition ${line.partition}` }))
    .sort((a, b) => a.label.localeCompare(b.label, undefined, { numeric: true }));
  return { shown, leftOut: matching.length - shown.length };
}

/** Returns the indexes of the values without a neighbor, which a line would not show. */
function isolated(plot, series) {
  const values = plot.data[series];
  const isGap = (index) => (values[index] ?? null) === null;
  return [...values.keys()].filter((index) => !isGap(index) && isGap(index - 1) && isGap(index + 1));
}

function options(chart, shown, width) {
  const format = UNITS[chart.unit];
  const grid = { stroke: '#8883', width: 1 };
  const axis = { stroke: '#7d8590', grid, ticks: grid, font: '11px system-ui, sans-serif' };
  const clock = (time, more) => new Date(time * 1000).toLocaleTimeString([], { hour: '2-digit', minute: '2-digit', hourCycle: 'h23', ...more });
  // Without a pointer, the legend has the newest values.
  const legend = (text) => (plot, value, series, index) => {
    const current = index === null ? plot.data[series]?.at(-1) : value;
    return current === null || current === undefined ? '–' : text(current);
  };
  return {
    width,
    height: HEIGHT,
    cursor: { drag: { x: false } },
    scales: { y: { range: (plot, min, max) => [0, max > 0 ? max * 1.1 : 1] } },
    axes: [
      { ...axis, size: 26, space: 50, incrs: TICK_SECONDS, values: (plot, times) => times.map((time) => clock(time)) },
      {
        ...axis,
        ...(TICKS[chart.unit] && { incrs: TICKS[chart.unit] }),
        size: 60,
        space: 22,
        values: (plot, values) => values.map((value) => (value ? format(value, values.at(-1)) : '0')),
      },
    ],
    series: [
      { label: 'Time', value: legend((time) => clock(time, seconds === DAY ? { weekday: 'short' } : { second: '2-digit' })) },
      ...shown.map(({ label }, index) => ({
        label,
        stroke: COLORS[index],
        fill: shown.length <= 2 ? `${COLORS[index]}1c` : undefined,
        width: 1.6,
        points: { show: false, filter: isolated, size: 5, fill: COLORS[index] },
        value: legend(format),
      })),
    ],
  };
}

function figure(chart) {
  const area = element('div', { class: 'plot' });
  const caption = element('figcaption', {}, chart.title);
  let plot;
  let labels;
  const resizing = new ResizeObserver(() => plot?.setSize({ width: area.clientWidth, height: HEIGHT }));
  resizing.observe(area);
  pageSignal().addEventListener('abort', () => {
    resizing.disconnect();
    plot?.destroy();
  });
  const draw = (Plot, [{ endMs, stepMs }, ...found]) => {
    const { shown, leftOut } = select(chart, found);
    caption.textContent = chart.title + (leftOut ? ` (the largest ${shown.length} of ${shown.length + leftOut})` : '');
    const current = JSON.stringify(shown.map((line) => line.label));
    if (current !== labels) {
      labels = current;
      plot?.destroy();
      plot = undefined;
      area.replaceChildren(shown.length ? '' : element('p', { class: 'quiet' }, 'Nothing in this range.'));
    }
    if (shown.length) {
      const times = shown[0].values.map((_, index, { length }) => (endMs - (length - 1 - index) * stepMs) / 1000);
      // A short history fills the chart.
      const first = Math.max(0, Math.min(times.length - MIN_POINTS,
        ...shown.map((line) => line.values.findIndex((value) => value !== null))));
      const data = [times, ...shown.map((line) => line.values)].map((values) => values.slice(first));
      plot ??= new Plot(options(chart, shown, area.clientWidth), data, area);
      plot.setData(data);
    }
  };
  const fail = (failure) => {
    labels = undefined;
    plot?.destroy();
    plot = undefined;
    area.replaceChildren(element('p', { class: 'quiet' }, failure.message));
  };
  return { chart, draw, fail, node: element('figure', { class: 'card' }, caption, area) };
}

/** Returns a section with charts that refresh themselves. */
export function charts(title, wanted) {
  const [rangeLabel, range] = choice('Range', [['900', '15 minutes'], ['3600', '1 hour'], [DAY, '24 hours']]);
  range.value = seconds;
  const note = element('p', { class: 'warning' });
  const figures = wanted.map(figure);
  const load = async () => {
    const asked = seconds;
    const queries = Map.groupBy(figures, ({ chart: { kind, subject = '', node = '' } }) =>
      JSON.stringify({ kind, subject, node, seconds }));
    const notes = await Promise.all([...queries].map(async ([query, group]) => {
      try {
        const [Plot, found] = await Promise.all([loadLibrary(), all('chart', JSON.parse(query))]);
        if (asked === seconds && note.isConnected) {
          group.forEach((each) => each.draw(Plot, found));
        }
        return found[0].note;
      } catch (failure) {
        group.forEach((each) => each.fail(failure));
        return '';
      }
    }));
    note.textContent = [...new Set(notes)].join(' ').trim();
  };
  range.addEventListener('change', () => {
    seconds = range.value;
    load();
  });
  repeat(load, (failure) => {
    note.textContent = failure.message;
  });
  return element('section', {}, element('div', { class: 'row heading' }, element('h2', {}, title), rangeLabel),
    note, element('div', { class: 'charts' }, ...figures.map((each) => each.node)));
}
