// Charts of the last hour, which the brokers keep.
import {Component, div, h, p, span, strong} from './dom.js';
import {rpc} from './api.js';
import {bytes, clock, count, duration, number, zone} from './format.js';
import {Live} from './live.js';

/** @typedef {{show: (value: number) => string, ticks: number[], top: number}} Unit `top` is the lowest end of its axis */
/** @typedef {{name: string, column: string, now?: number}} Line `now` continues the line to the present */
/** @typedef {{title: string, unit: Unit, lines: Line[]}} Figure */
/** @typedef {{columns: string[], points?: {time: string, values: number[]}[], incomplete?: boolean}} History */

const DAY = 86400;
const DECIMAL_TICKS = Array.from({length: 16}, (_, power) => [1, 2, 5].map(step => step * 10 ** power)).flat();
const TIME_TICKS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21600, 43200];

/** @type {Unit} */
export const COUNT = {show: count, ticks: DECIMAL_TICKS, top: 10};
/** @type {Unit} */
export const SECONDS = {show: duration, ticks: [...TIME_TICKS, ...DECIMAL_TICKS.map(days => days * DAY)], top: 10};
/** @type {Unit} */
const BYTE_RATE = {show: value => bytes(value).replace('.0 ', ' ') + '/s', top: 1024,
  ticks: Array.from({length: 50}, (_, power) => 2 ** power)};

const SPAN_SECONDS_MIN = 30;
/** A line is broken where this many measurements in a row are missing. */
const GAP_STEPS = 4;

/**
 * @param {History} history
 * @param {Line[]} lines
 * @returns {(number | null)[][]} the times in seconds, then the values of each line
 */
function columnsOf({columns, points = []}, lines) {
  const rows = points.map(({time, values}) => [Date.parse(time) / 1000, ...lines.map(one => values[columns.indexOf(one.column)])]);
  const steps = rows.slice(1).map((row, i) => row[0] - rows[i][0]).sort((one, other) => one - other);
  const gap = GAP_STEPS * (steps[steps.length >> 1] ?? Infinity);
  // The browser's clock may be behind the brokers'.
  rows.push([Math.max(Date.now() / 1000, (rows.at(-1)?.[0] ?? 0) + 1), ...lines.map(one => one.now ?? NaN)]);
  const broken = rows.flatMap((row, i) => i > 0 && row[0] - rows[i - 1][0] > gap ? [[row[0] - 1], row] : [row]);
  return rows[0].map((_, column) => broken.map(row => Number.isFinite(row[column]) ? row[column] : null));
}

/** @param {string} name */
const colour = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

/**
 * @param {Figure} figure
 * @returns {Omit<import('uplot').Options, 'width' | 'height'>}
 */
function options({lines, unit}) {
  const axis = {stroke: colour('--faint'), grid: {stroke: colour('--line'), width: 1}, ticks: {show: false}};
  return {
    legend: {show: false},
    cursor: {y: false, drag: {x: false, y: false}},
    scales: {
      x: {range: ({data: [times]}) => [Math.min(times[0], times[times.length - 1] - SPAN_SECONDS_MIN), times[times.length - 1]]},
      y: {range: (_plot, _min, max) => [0, Math.max(unit.top, (max ?? 0) * 1.15)]},
    },
    axes: [
      {...axis, grid: {show: false}, size: 26, gap: 10, space: 100, incrs: TIME_TICKS,
        values: (_plot, values, _axis, _space, step) => values.map(at => clock(at * 1000, step < 60 ? 'seconds' : 'minutes'))},
      {...axis, size: 76, space: 26, incrs: unit.ticks, values: (_, values) => values.map(unit.show)}],
    series: [{}, ...lines.map((_, i) => ({stroke: colour(`--series-${i + 1}`), fill: colour(`--series-${i + 1}`) + '1a',
      width: 1.75, points: {space: 120}}))],
  };
}

matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => dispatchEvent(new Event('scheme')));

class Chart extends Component {
  /** @type {{pointed?: number | null}} the index under the cursor */
  state = {};

  /** uPlot draws here, out of Preact's reach. */
  box = document.createElement('div');

  resized = new ResizeObserver(() => requestAnimationFrame(() => this.box.isConnected && this.plot?.setSize(this.size())));

  componentDidMount() {
    this.base?.lastChild?.appendChild(this.box);
    this.draw();
    this.resized.observe(this.box);
    addEventListener('scheme', this.draw);
  }

  /** @param {{data: unknown}} before */
  componentDidUpdate({data}) {
    if (data !== this.props.data) {
      this.plot?.setData(this.props.data);
    }
  }

  componentWillUnmount() {
    this.resized.disconnect();
    removeEventListener('scheme', this.draw);
    this.plot?.destroy();
  }

  size = () => ({width: Math.max(200, this.box.clientWidth), height: 140});

  draw = () => {
    this.plot?.destroy();
    this.plot = new uPlot({...this.size(), ...options(this.props),
      hooks: {setCursor: [({cursor}) => this.setState({pointed: cursor.idx})]}}, this.props.data, this.box);
  };

  /** @param {Figure & {data: (number | null)[][]}} props */
  render({title, lines, unit, data}) {
    const {pointed} = this.state;
    const [at, ...values] = data.map(column => column.at(pointed ?? -1) ?? null);
    return div({class: 'chart', role: 'figure', 'aria-label': title, 'data-points': data[0].length},
      div({class: 'caption'},
        span(title, typeof pointed === 'number' && at ? ` at ${clock(at * 1000, 'seconds')} ${zone(at * 1000)}` : ` (times in ${zone()})`),
        values.map((value, i) => span({class: `series-${i + 1}`}, lines[i].name, ' ', strong(value === null ? '–' : unit.show(value))))),
      div());
  }
}

/**
 * @param {{topic?: string, group_id?: string, queue?: string, broker_id?: string}} subject
 * @param {...Figure} figures
 */
export const charts = (subject, ...figures) => h(Live, {
  load: () => rpc('ClusterService/DescribeHistory', subject), every: 15,
  show: (/** @type {History} */ history) => [
    div({class: 'pair'}, figures.map(figure => h(Chart, {...figure, data: columnsOf(history, figure.lines)}))),
    history.incomplete && p({class: 'faint'}, 'Part of the history may be missing: a broker is away, or could not keep it.')],
});

/**
 * @param {{topic?: string, broker_id?: string}} subject
 * @param {Record<string, number>} measured the current rates
 */
export const trafficChart = (subject, measured) => charts(subject, {title: 'Traffic', unit: BYTE_RATE,
  lines: ['written', 'read'].map(name => {
    const column = `bytes_${name}_per_second`;
    return {name, column, now: number(measured[column])};
  })});
