// The jobs of a queue, one page at a time. The queue knows their states, and their records come from a search, so the
// rights and masks of records apply.
import {Component, a, button, div, h, h2, header, option, p, section, select, span} from '../js/dom.js';
import {decoding, rpc, search, serves, servesRecords} from '../js/api.js';
import {count, number, plural, time, word} from '../js/format.js';
import {Live, nothing} from '../js/live.js';
import {recordLink} from '../js/route.js';
import {table} from '../js/table.js';
import {brief} from '../js/value.js';
import {drop, jobName, kickJob, retryJob, told} from './queue-actions.js';

/** @typedef {import('./record.js').Found} Found */
/** @typedef {import('./queue-actions.js').Position} Position */
/** @typedef {{position: Position, state: string, attempts?: unknown, detail?: unknown, record?: Found | null}} Job
 *   `record` is null if the offset holds none, and absent if it was not read */
/** @typedef {{jobs: Job[], next?: Position | string, note?: unknown}} Page */

const PAGE = 20;
/** One search reads the jobs that lie within this many offsets. */
const SEARCH_OFFSETS = 50;
const PARTITIONS_MAX = 1000;

/** @type {Record<string, string[]>} The choices are those of the page's figures. */
const STATES = {unfinished: [], ready: ['READY'], leased: ['LEASED', 'PENDING'], waiting: ['WAITING', 'BLOCKED'], dying: ['DYING']};

/** @type {(listed: {position: Position, state: string, attempts?: number, worker?: string, retry_time?: string}) => Job} */
const unfinished = ({position, state, attempts = 0, worker, retry_time: due}) => ({position, attempts,
  state: word(state, 'JOB_STATE_'), detail: due ? `until ${time(due, 'seconds')}` : worker && `by ${worker}`});

/** @type {(topic: string, record: Found) => Job} */
const dead = (topic, record) => ({position: {topic, partition: record.partition, offset: record.offset}, state: 'dead', record,
  attempts: told(record, 'attempts'), detail: [told(record, 'cause'), told(record, 'reason')].filter(Boolean).join(': ')});

/** @param {Job} job */
const value = ({record}) => record ? brief(record.decoded_value?.json ?? record.value)
  : record === null && span({class: 'faint'}, 'no record at this offset');

/** Its properties are the queue's `name`, `settings`, `topics` and `figures`, and the rights `controls` and `reads(topic)`. */
export class Jobs extends Component {
  /** @type {{shown: string, starts: (Position | string)[]}} `starts` has the start of each page after the first */
  state = {shown: 'unfinished', starts: []};

  /** @type {Map<string, Found | null>} the records of the page, so that a reload fetches only those of new jobs */
  records = new Map();

  /** @param {string} topic */
  reads = topic => servesRecords() && this.props.reads(topic);

  /** @param {object} jobs */
  list = async jobs => (await rpc('QueueService/DescribeQueue', {queue: this.props.name, jobs})).jobs;

  /** @returns {Promise<Page>} */
  async unfinished() {
    const {shown, starts} = this.state;
    const listed = await this.list({topics: this.props.topics, states: STATES[shown].map(state => 'JOB_STATE_' + state),
      from: starts.at(-1), max_jobs: PAGE + 1});
    /** @type {Job[]} */
    const all = (listed.jobs ?? []).map(unfinished);
    const jobs = all.slice(0, PAGE);
    const failure = await this.read(jobs.filter(job => this.reads(job.position.topic))).catch(error => error.message);
    return {jobs, next: all[PAGE]?.position, note: failure && `Some records could not be read: ${failure}`};
  }

  /**
   * Gives the jobs their records, and returns the error of a partition that could not be read.
   *
   * @param {Job[]} jobs
   */
  async read(jobs) {
    const known = this.records;
    const records = this.records = new Map();
    let failure;
    for (const job of jobs) {
      const {topic, partition = 0, offset = 0} = job.position;
      const name = jobName(job.position);
      if (!known.has(name)) {
        const near = jobs.map(one => one.position).filter(one => one.topic === topic && number(one.partition) === partition
          && number(one.offset) >= number(offset) && number(one.offset) < number(offset) + SEARCH_OFFSETS);
        /** @type {{records: Found[], next: string, errors?: Record<string, {message: string}>}} */
        const answer = await search(topic, {next: `${partition}:${offset}`, max_records: number(near.at(-1)?.offset) - number(offset) + 1,
          isolation: word(this.props.settings.isolation, 'ISOLATION_').replace(' ', '_'), decode: decoding()});
        near.filter(one => number(one.offset) < number(answer.next.split(':')[1])).forEach(one =>
          known.set(jobName(one), answer.records.find(record => record.offset === number(one.offset)) ?? null));
        failure ??= answer.errors?.[partition]?.message;
      }
      job.record = known.get(name);
      if (job.record !== undefined) {
        records.set(name, job.record);
      }
    }
    return failure;
  }

  /** @returns {Promise<Page>} the letters that a kick would hand out */
  async letters() {
    const {name, settings: {dead_topic: topic}} = this.props;
    const listed = await this.list({topics: [topic], max_jobs: 1});
    const offsets = Object.entries(listed.letter_offsets ?? {});
    const next = this.state.starts.at(-1) ?? offsets.slice(0, PARTITIONS_MAX).map(place => place.join(':')).join();
    if (!next) {
      return {jobs: []};
    }
    /** @type {{records: Found[], next: string, at_end: boolean, errors?: Record<string, {message: string}>}} */
    const answer = await search(topic,
      {next, header: `weirlog.dead.queue: ${name}`, isolation: 'read_committed', max_records: PAGE, decode: decoding()});
    const [failure] = Object.values(answer.errors ?? {});
    // The search also finds the letters of queues whose names begin with this one's.
    const letters = answer.records.filter(record => told(record, 'queue') === name).map(record => dead(topic, record));
    const kicked = new Set(listed.kicked_letters?.map(jobName));
    return {jobs: letters.filter(job => !kicked.has(jobName(job.position))),
      next: answer.at_end ? undefined : answer.next,
      note: failure ? `Some may be missing: ${failure.message}`
        : offsets.length > PARTITIONS_MAX && `Only the first ${count(PARTITIONS_MAX)} partitions are listed.`};
  }

  /** @param {Job} job */
  actions = ({position, state}) => this.props.reads(position.topic) && (state === 'dead'
    ? button({type: 'button', 'aria-label': `Kick ${jobName(position)}`, onClick: () => kickJob(this.props.name, position)}, 'Kick') : [
    state === 'waiting' && [button({type: 'button', 'aria-label': `Retry ${jobName(position)}`,
      onClick: () => retryJob(this.props.name, position)}, 'Retry'), ' '],
    button({type: 'button', 'aria-label': `Drop ${jobName(position)}`, onClick: () => drop(this.props.name, position)}, 'Drop')]);

  /** @param {Job[]} jobs */
  table(jobs) {
    const previews = jobs.some(job => this.reads(job.position.topic));
    return table({label: 'Jobs', rows: jobs, key: job => jobName(job.position), columns: [
      {title: 'Job', class: 'key', cell: ({position: at}) => this.reads(at.topic)
        ? a({href: recordLink(at.topic, at.partition ?? 0, at.offset ?? 0)}, jobName(at)) : jobName(at)},
      {title: 'State', class: jobs[0].state === 'dead' ? 'reason' : 'state',
        cell: job => [job.state, ' ', span({class: 'faint', title: job.detail}, job.detail)]},
      {title: 'Attempts', number: true, wide: true, cell: job => job.attempts},
      previews && {title: 'Key', class: 'cut key', wide: true, cell: ({record}) => record && brief(record.decoded_key?.json ?? record.key)},
      previews && {title: 'Value', class: 'cut', cell: value},
      this.props.controls && serves('QueueService/ControlQueue') && {title: '', number: true, cell: this.actions},
    ]});
  }

  /** @param {Page} page */
  show = ({jobs, next, note}) => {
    const {shown, starts} = this.state;
    const {delayed} = this.props.figures;
    /** @type {(title: string, to: false | undefined | (Position | string)[]) => unknown} */
    const turn = (title, to) => button({type: 'button', disabled: !to, onClick: () => this.setState({starts: to})}, title);
    return [
      note && p({class: 'notice warn'}, note),
      jobs.length > 0 ? this.table(jobs) : !note && nothing(starts.length > 0 || next ? 'This page has no jobs.' : `There are no ${shown} jobs.`),
      (next || starts.length > 0) && div({class: 'pager'}, turn('Previous', starts.length > 0 && starts.slice(0, -1)),
        span(`Page ${count(starts.length + 1)}`), turn('Next', next ? [...starts, next] : undefined)),
      shown === 'unfinished' && number(delayed) > 0 && p({class: 'faint'}, `Not listed until due: ${plural(delayed, 'delayed job')}.`)];
  };

  render() {
    const {shown, starts} = this.state;
    const topic = this.props.settings.dead_topic;
    const choices = [...Object.keys(STATES), ...topic && this.reads(topic) ? ['dead'] : []];
    /** @param {{target: HTMLSelectElement}} event */
    const choose = event => this.setState({shown: event.target.value, starts: []});
    return section({class: 'jobs'},
      header({class: 'title'}, h2('Jobs'), select({'aria-label': 'State of the jobs', value: shown, onChange: choose},
        ...choices.map(choice => option({value: choice, selected: choice === shown}, choice)))),
      // With a key, the buttons of one page never act on the position of another.
      h(Live, {key: `${shown} ${starts.length}`, load: () => shown === 'dead' ? this.letters() : this.unfinished(), show: this.show}));
  }
}
