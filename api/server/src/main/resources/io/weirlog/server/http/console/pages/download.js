// Downloads all matches of a search. The file is saved only when it is complete.
import {Component, button, div, span} from '../js/dom.js';
import {search} from '../js/api.js';
import {download} from '../js/copy.js';
import {count, plural} from '../js/format.js';
import {mayPass, pause, positions} from './cursor.js';
import {line} from './record.js';

/** @import {Answer, Failure} from './cursor.js' */
/** @typedef {{from: string, partitions: string} & Record<string, unknown>} Search */
/** @typedef {{records: number, scanned: number, deleted: number, undecoded?: string}} Tally */

/** The broker's limits for one answer. */
const [RECORDS_MAX, PARTITIONS_MAX] = [1000, 1000];
/** How often a failed request is repeated, a second apart. That outlasts the election of a new leader. */
const RETRIES = 60;
const ANSWER_MILLIS_MAX = 45000;

/**
 * Repeats a search until it has read all its partitions.
 *
 * @param {string} topic
 * @param {Record<string, unknown>} parameters
 * @param {AbortSignal} signal
 * @param {(answer: Answer) => boolean} [isCurrent] a new leader may not show all committed records yet
 * @returns {Promise<Answer>}
 */
async function insist(topic, parameters, signal, isCurrent = () => true) {
  for (let retries = 0; ; retries++) {
    try {
      /** @type {Answer} */
      const answer = await search(topic, parameters, AbortSignal.any([signal, AbortSignal.timeout(ANSWER_MILLIS_MAX)]));
      const [failure] = Object.values(answer.errors ?? {});
      if (failure || !isCurrent(answer)) {
        throw new Error(failure?.message ?? 'a partition has fewer records than when the download began');
      }
      return answer;
    } catch (error) {
      if (signal.aborted || retries === RETRIES || !mayPass(/** @type {Failure} */ (error))) {
        throw error;
      }
    }
    await pause();
  }
}

/**
 * Yields the matches in log order, so that a replay ends with each key's newest value. The ends of the partitions are
 * taken first: a busy topic would otherwise never end.
 *
 * @param {{name: string, partition_count: number}} topic
 * @param {Search} asked
 * @param {AbortSignal} signal
 */
async function* matches({name, partition_count: all}, {from, partitions, ...filter}, signal) {
  const ranges = partitions ? [partitions] : Array.from({length: Math.ceil(all / PARTITIONS_MAX)},
    (_, i) => `${i * PARTITIONS_MAX}-${Math.min(all, (i + 1) * PARTITIONS_MAX) - 1}`);
  const ends = [];
  for (const range of ranges) {
    ends.push(...positions((await insist(name, {...filter, from: 'latest', partitions: range}, signal)).next));
  }
  for (const [index, [partition, end]] of ends.entries()) {
    /** @type {(answer: Answer) => boolean} */
    const isLast = answer => Number(positions(answer.next).get(partition)) >= end;
    /** @type {object | false} */
    let cursor = {from: from === 'newest' ? 'earliest' : from, partitions: partition};
    while (cursor) {
      const answer = await insist(name, {...filter, ...cursor, max_records: RECORDS_MAX}, signal, one => !one.at_end || isLast(one));
      yield {...answer, place: `partition ${index + 1} of ${ends.length}`,
        records: answer.records.filter(one => one.offset < end).sort((one, other) => one.offset - other.offset)};
      cursor = !isLast(answer) && {next: answer.next};
    }
  }
}

/** @type {(tally: Tally) => string} */
const outcome = ({records, scanned, deleted, undecoded}) => deleted || undecoded
  ? `The file has ${plural(records, 'record')} of ${count(scanned)} scanned, and may lack matches: `
    + (deleted ? `${plural(deleted, 'offset')} expired or were deleted during the download.` : `some were not decoded: ${undecoded}`)
  : `The file has all that match: ${plural(records, 'record')} of ${count(scanned)} scanned.`;

/** The button and its progress. It takes the `topic`, the search as `asked`, and whether it `warns` of undecoded records. */
export class Download extends Component {
  state = {running: false, note: '', tone: ''};
  stop = new AbortController();

  componentWillUnmount() {
    this.stop.abort();
    if (this.state.running) {
      // A dialog of the console would replace an open one, and the progress leaves with the search.
      setTimeout(() => alert(`No file was saved: the download of ${this.props.topic.name} ended when you left its search.`));
    }
  }

  start = async () => {
    const {topic, asked, warns} = this.props;
    const {signal} = this.stop = new AbortController();
    this.setState({running: true, note: 'Downloading …', tone: ''});
    /** @type {Tally} */
    const tally = {records: 0, scanned: 0, deleted: 0};
    // The browser keeps blobs outside the page's memory, and may move them to the disk.
    const parts = [];
    try {
      for await (const answer of matches(topic, asked, signal)) {
        parts.push(new Blob(answer.records.map(line)));
        tally.records += answer.records.length;
        tally.scanned += answer.scanned_records;
        tally.deleted += answer.deleted_offsets ?? 0;
        tally.undecoded ??= warns ? answer.decode_error : undefined;
        this.setState({note: `Downloading: ${plural(tally.records, 'record')} of ${count(tally.scanned)} scanned, in ${answer.place} …`});
      }
      const file = new Blob(parts);
      await file.slice(-1).arrayBuffer(); // Only a read shows that the browser had no room for a part.
      download(topic.name + '.jsonl', file);
      this.setState({running: false, note: outcome(tally), tone: tally.deleted || tally.undecoded ? 'warn' : ''});
    } catch (error) {
      const why = signal.aborted ? 'you have stopped the download.' : /** @type {Failure} */ (error).message;
      this.setState({running: false, note: `No file was saved: ${why}`, tone: 'bad'});
    }
  };

  render() {
    const {running, note, tone} = this.state;
    return [
      button({type: 'button', onClick: running ? () => this.stop.abort() : this.start}, running ? 'Stop the download' : 'Download all'),
      note && div({class: `notice progress ${tone}`}, span(note))];
  }
}
