// Looks through a topic's records, and follows new ones.
// @ts-nocheck
import {Component, a, button, div, form, h, input, label, link, option, select, span, table, tbody, td, th, thead, tr}
  from '../js/dom.js';
import {decoding, search, servesSchemas} from '../js/api.js';
import {count, fromField, plural, timeTitle, toField} from '../js/format.js';
import {nothing, problem} from '../js/live.js';
import {AS_TYPED} from '../js/table.js';
import {offers} from '../js/rights.js';
import {recordLink, searchLink} from '../js/route.js';
import {mayPass, pause, positions} from './cursor.js';
import {Download} from './download.js';
import {skip} from './group-actions.js';
import {id, oldestFirst, opened, recordSize, row} from './record.js';
import {writeRecord} from './write-record.js';

const PAGE = 50;
const PAGE_CHARACTERS = 2e6;
/** Older records are dropped beyond these limits on count and size. */
const KEPT = 500;
const KEPT_CHARACTERS = 32e6;
/** A search pauses after this time, and continues when asked. */
const SEARCH_MILLIS = 10000;

/** The fields of the form, which are also the parameters in the URL. That has UTC, so links work in any zone. */
const DEFAULTS = {from: 'newest', at: '', offset: '', partitions: '', key: '', value: '', header: '', isolation: 'read_committed'};

/** Returns the longest prefix of the records that fits the page's limits. */
function fitting(records) {
  let characters = 0;
  const end = records.findIndex(one => (characters += recordSize(one)) > KEPT_CHARACTERS);
  return records.slice(0, end < 0 ? KEPT : Math.min(KEPT, Math.max(1, end)));
}

/** Returns the errors of partitions where the search could not start. This answer's cursor omits them. */
const unplaced = ({errors = {}, next}) =>
  Object.fromEntries(Object.entries(errors).filter(([partition]) => !positions(next).has(partition)));

const visible = () => new Promise(over => document.visibilityState === 'visible' ? over()
  : document.addEventListener('visibilitychange', over, {once: true}));

/** Splits the URL's parameters into those of the search, and the id of the opened record. */
const parted = query => query.split(/(?:^|&)record=/);

export class Records extends Component {
  state = {...DEFAULTS, records: [], gaps: {}};

  componentDidMount() {
    this.restore();
  }

  componentDidUpdate({query}) {
    const [searched, record] = parted(this.props.query);
    if (query !== this.props.query && (parted(query)[0] !== searched || (record && record !== this.state.chosen))) {
      this.restore();
    }
  }

  /** Runs the search that the URL describes. */
  restore() {
    const given = new URLSearchParams(this.props.query);
    const fields = Object.fromEntries(Object.entries(DEFAULTS).map(([name, value]) => [name, given.get(name) ?? value]));
    this.setState({...fields, at: toField(fields.at)}, () => this.find(false, parted(this.props.query)[1]));
  }

  /** Opens a record, or none for null. The URL names it, so that it can be shared. */
  choose(chosen) {
    const parameters = [parted(this.props.query)[0], chosen && `record=${chosen}`].filter(Boolean).join('&');
    history.replaceState(null, '', searchLink(this.props.topic.name, {}) + (parameters && '?' + parameters));
    this.setState({chosen});
  }

  /** A linked record may lie beyond the first page of its search. */
  reach(chosen) {
    if (/^\d+-\d+$/.test(chosen) && !this.state.records.some(one => id(one) === chosen)) {
      location.replace(recordLink(this.props.topic.name, ...chosen.split('-')));
    }
  }

  componentWillUnmount() {
    this.left = true;
    this.stop?.abort();
  }

  /** Captures the form's current values. Later edits apply only to the next search. */
  parameters(live) {
    const {from, at, offset, key, value, header, partitions, isolation} = this.state;
    const start = from === 'time' ? fromField(at) : from === 'offset' ? offset : from;
    return {from: live ? 'newest' : start, key, value, header, partitions, isolation, match: 'loose', max_records: PAGE,
      decode: decoding()};
  }

  /** Starts a new search. A live search continues until it is stopped or replaced. */
  find = (live = false, chosen) => {
    this.stop?.abort();
    this.asked = this.parameters(live);
    this.next = undefined;
    this.previous = undefined;
    if (this.state.chosen && !chosen) {
      this.choose(undefined);
    }
    this.setState({records: [], gaps: {}, live, busy: true, end: false, chosen, found: 0, scanned: 0, older: 0, unread: [],
      leftOut: 0, undecoded: undefined}, () => live ? this.follow() : this.look(chosen));
  };

  submit = event => {
    event.preventDefault();
    const changed = Object.keys(DEFAULTS).filter(name => this.state[name] !== DEFAULTS[name]);
    const hash = searchLink(this.props.topic.name,
      {...Object.fromEntries(changed.map(name => [name, this.state[name]])), at: fromField(this.state.at)});
    if ((hash.split('?')[1] ?? '') === parted(this.props.query)[0]) {
      this.find();
    } else {
      location.hash = hash;
    }
  };

  /** Aborts the previous polling task, and runs this one until it ends or is aborted. */
  async run(task) {
    this.stop?.abort();
    this.stop = new AbortController();
    const {signal} = this.stop;
    this.setState({busy: true, error: undefined});
    try {
      await task(signal);
      if (!signal.aborted) {
        this.setState({busy: false});
      }
    } catch (error) {
      if (!signal.aborted) {
        this.setState({error, live: false, busy: false});
      }
    }
  }

  /** The broker searches for two seconds per call, so this repeats the call until it has a page or reaches the end. */
  look = linked => this.run(async signal => {
    let found = 0;
    let characters = 0;
    let end = false;
    const until = Date.now() + SEARCH_MILLIS;
    const backward = this.asked.from === 'newest';
    while (found < PAGE && characters < PAGE_CHARACTERS && !end && Date.now() < until) {
      const answer = await this.ask(signal, backward ? this.previous && {previous: this.previous} : this.next && {next: this.next});
      found += answer.records.length;
      characters += answer.records.reduce((sum, one) => sum + recordSize(one), 0);
      end = backward ? answer.older_offsets === 0 : answer.at_end;
    }
    this.setState({}, () => this.reach(linked));
  });

  follow = () => this.run(async signal => {
    let partitions = this.props.topic.partition_count;
    let behind = false;
    while (!signal.aborted) {
      try {
        if (this.next && (behind || partitions !== this.props.topic.partition_count || Object.keys(this.unplaced).length > 0)) {
          const known = this.props.topic.partition_count;
          await this.skip(signal);
          partitions = known;
        }
        const {at_end: end, records} = await this.ask(signal, this.next && {next: this.next});
        behind = !end && records.length >= PAGE; // More comes than anybody can read.
        this.setState({error: undefined});
      } catch (error) {
        if (signal.aborted || !mayPass(error)) {
          throw error;
        }
        this.setState({error});
      }
      await pause().then(visible);
    }
  });

  /** Moves the cursor on to the last page before the ends, also in partitions that it did not know yet. */
  async skip(signal) {
    const {partitions, isolation} = this.asked;
    const answer = await search(this.props.topic.name, {from: 'latest', partitions, isolation, max_records: 1}, signal);
    this.unplaced = unplaced(answer);
    const [cursor, ends] = [positions(this.next), positions(answer.next)];
    const behind = [...ends].filter(([partition, end]) => end > (cursor.get(partition) ?? -1));
    const kept = Math.max(1, Math.floor(PAGE / behind.length));
    for (const [partition, end] of behind) {
      const skipped = Math.max(0, end - kept - (cursor.get(partition) ?? 0));
      cursor.set(partition, (cursor.get(partition) ?? 0) + skipped);
      this.markGap(skipped);
    }
    this.next = [...cursor].map(position => position.join(':')).join();
  }

  /** Notes skipped offsets above the top record. The id '' stands for the end of the list. */
  markGap(offsets) {
    this.setState(({records, gaps}) => {
      const below = records.length > 0 ? id(records[0]) : '';
      return {gaps: Object.fromEntries([...records.map(id), ''].map(name => [name, (gaps[name] ?? 0) + (name === below ? offsets : 0)]))};
    });
  }

  /**
   * @param {AbortSignal} signal
   * @param {{next: string} | {previous: string}} [cursor] absent: the search begins
   */
  async ask(signal, cursor) {
    const {from, partitions, ...filter} = this.asked;
    const answer = await search(this.props.topic.name, {...filter, ...cursor ?? {from, partitions}}, signal);
    if (!cursor) {
      this.unplaced = unplaced(answer);
    }
    this.next = answer.next;
    this.previous = answer.previous ?? this.previous;
    if (this.state.live && answer.deleted_offsets) {
      this.markGap(answer.deleted_offsets);
    }
    this.setState(state => this.with(answer, state));
    return answer;
  }

  /** Merges an answer into the state. Records are sorted newest first, except when reading forward from a position. */
  with(answer, {records, found, scanned, leftOut, live, older, undecoded}) {
    const backward = this.asked.from === 'newest';
    // One partition is shown in the order in which consumers read it.
    const order = backward ? (one, other) => oldestFirst(other, one)
      : positions(answer.next).size === 1 ? (one, other) => one.offset - other.offset : oldestFirst;
    return {
      // Records that were shown make room for the found ones, whatever their timestamps.
      records: live ? fitting([...answer.records.toReversed(), ...records])
        : fitting([...records, ...answer.records].reverse()).sort(order),
      found: found + answer.records.length,
      older: answer.older_offsets ?? older,
      // A partition that could not be read keeps its place in the cursor, so the search can continue there.
      end: !answer.errors && (backward ? (answer.older_offsets ?? older) === 0 : answer.at_end),
      scanned: scanned + answer.scanned_records,
      unread: Object.entries({...this.unplaced, ...answer.errors}),
      leftOut: answer.left_out_partitions ?? leftOut,
      undecoded: undecoded ?? answer.decode_error,
    };
  }

  written = () => this.left || this.state.live || this.find();

  /** Says where a link to a record has led. */
  origin() {
    const {group, open, offset, partitions} = Object.fromEntries(new URLSearchParams(this.props.query));
    const {records: [first], scanned} = this.state;
    if (!open || !first || this.asked.from !== offset || scanned > this.state.records.length) {
      return {};
    }
    const missing = String(first.offset) !== offset;
    return {first: id(first), note: (group || missing) && div({class: 'notice'},
      group && ['The position of group ', a({href: link('groups', group)}, group), `: offset ${count(offset)} of partition ${partitions}. `],
      missing && `Offset ${count(offset)} holds no record now. The next one is opened. `,
      group && offers('GroupsService/SetOffsets', 'READ', 'GROUP')
        && button({type: 'button', onClick: () => skip(group, this.props.topic.name, first.partition, first.offset)}, 'Skip this record'))};
  }

  text = (name, title, more) => label(span(title), input({value: this.state[name], ...AS_TYPED, ...more,
    onInput: event => this.setState({[name]: event.target.value})}));

  filters({from, live, isolation}) {
    const isolations = {read_committed: 'committed only', read_uncommitted: 'also open and aborted'};
    const starts = {newest: 'the newest', earliest: 'the beginning', time: 'a time', offset: 'an offset'};
    return form({class: 'filters', onSubmit: this.submit},
      label(span('Show from'), select({value: from, onChange: event => this.setState({from: event.target.value})},
        ...Object.entries(starts).map(([value, title]) => option({value, selected: value === from}, title)))),
      from === 'time' && this.text('at', timeTitle(this.state.at), {type: 'datetime-local', step: 1, required: true}),
      from === 'offset' && this.text('offset', 'Offset', {inputMode: 'numeric', pattern: '[0-9]+', required: true, class: 'short'}),
      this.text('partitions', 'Partitions', {placeholder: 'all, or 0,3-5', class: 'short'}),
      this.text('key', 'Key contains', {'data-find': true}),
      this.text('value', 'Value contains'),
      this.text('header', 'Header contains', {placeholder: 'name: value'}),
      label(span('Transactions'), select({value: isolation, onChange: event => this.setState({isolation: event.target.value})},
        ...Object.entries(isolations).map(([value, title]) => option({value, selected: value === isolation}, title)))),
      div({class: 'actions'},
        button({class: 'main'}, 'Search'),
        button({type: 'button', 'aria-pressed': Boolean(live), onClick: () => live ? this.pause() : this.find(true)},
          live ? 'Stop following' : 'Follow live'),
        this.props.writable && button({type: 'button', onClick: () => writeRecord(this.props.topic.name, this.written)}, 'Write a record')));
  }

  pause = () => {
    this.stop.abort();
    this.setState({live: false, busy: false});
  };

  /** Whether a record that was not decoded may be a match. */
  searchesDecoded = () => servesSchemas() && Boolean(this.asked.key || this.asked.value);

  status({busy, live, end, records, found, scanned, unread = [], leftOut, older}) {
    return div({class: 'summary', role: 'status'},
      span(live ? 'Following: new records appear on top.' : busy ? `Searching: ${count(scanned)} scanned …`
        : `${plural(found, 'record')} of ${count(scanned)} scanned.`),
      found > records.length && span(`The list keeps the last ${count(records.length)}.`),
      !live && older > 0 && span(`Up to ${plural(older, 'older record')} to go.`),
      leftOut > 0 && span({class: 'tag warn'}, `${plural(leftOut, 'partition')} not searched: name them above`),
      ...unread.map(([partition, error]) => span({class: 'tag bad'}, `Partition ${partition}: ${error.message}`)),
      busy && !live && button({type: 'button', onClick: this.pause}, 'Stop'),
      !busy && !end && button({type: 'button', onClick: () => this.look()}, 'Continue searching'),
      !live && scanned > 0 && (found > 0 || !end)
        && h(Download, {topic: this.props.topic, asked: this.asked, warns: this.searchesDecoded(), key: 'download'}));
  }

  render(_, state) {
    const {first, note} = this.origin();
    const {records, error, busy, end, gaps, chosen = first} = state;
    const gap = below => gaps[below] > 0
      && tr({key: below + '^', class: 'gap'}, td({colSpan: 5}, `Up to ${plural(gaps[below], 'record')} skipped here.`));
    const rows = record => id(record) === chosen
      ? [gap(id(record)), row(record, true, () => this.choose(null)), opened(this.props.topic.name, record, this.written)]
      : [gap(id(record)), row(record, false, () => this.choose(id(record)))];
    return div(this.filters(state),
      error && problem(error),
      note,
      state.undecoded && this.searchesDecoded()
        && div({class: 'notice warn'}, `Some records were not decoded, so the search may miss them: ${state.undecoded}`),
      records.length > 0 && div({class: 'scroll'}, table({class: 'records', 'aria-label': 'Records'},
        thead(tr(th('Time'), th({class: 'number'}, 'Partition'), th({class: 'number'}, 'Offset'), th('Key'), th('Value'))),
        tbody(...records.flatMap(rows), gap('')))),
      records.length === 0 && !busy && !error
        && (end ? nothing('No record was found.') : nothing('No match so far.', span('The search has not covered the whole topic.'))),
      this.status(state));
  }
}
