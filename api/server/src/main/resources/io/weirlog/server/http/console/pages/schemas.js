// The registry's subjects, each with its latest version.
import {Component, a, button, code, div, h, h1, header, link, p, span} from '../js/dom.js';
import {all, servesSchemas} from '../js/api.js';
import {count} from '../js/format.js';
import {Live, nothing} from '../js/live.js';
import {offers} from '../js/rights.js';
import {query} from '../js/route.js';
import {contains, finder, page, pager, table} from '../js/table.js';
import {registerSchema} from './register-schema.js';
import {formatOf, Subject, versionLink} from './subject.js';

/** @import {Version} from './subject.js' */

const PAGE = 100;
const LOADED_MAX = 5000;

/** @type {(versions: Version[], title: string) => unknown} */
const list = (versions, title) => table({label: 'Subjects', rows: versions, key: one => `${one.version} ${one.subject}`, columns: [
  {title: 'Subject', cell: one => a({href: link('schemas', one.subject)}, one.subject)},
  {title: 'Format', cell: formatOf},
  {title, cell: versionLink, number: true},
  {title: 'Id', cell: one => one.id, number: true, wide: true},
]});

class Subjects extends Component {
  state = {name: '', skip: 0, deleted: false, many: false};

  /** A registry that is too large for the page is searched by the broker, which knows only prefixes. */
  load = async () => {
    const {name, deleted, many} = this.state;
    const {items, more} = await all('SchemaService/ListSchemaVersions', 'versions', LOADED_MAX,
      {latest_only: true, include_deleted: deleted, subject_prefix: many ? name.trim() : ''});
    this.setState({many: many || more});
    return {items, more};
  };

  /** @param {{items: Version[], more: boolean}} loaded */
  show = ({items, more}) => {
    const {name, skip, many} = this.state;
    const found = items.filter(one => contains(one.subject, name));
    return div(
      more && p({class: 'faint'}, `These are the first ${count(items.length)} subjects. Type the beginning of a name to find others.`),
      found.length > 0 ? list(page(found, skip, PAGE), 'Latest version')
        : name ? nothing(many ? `No subject begins with “${name}”.` : `No subject has “${name}” in its name.`)
          : nothing('There are no schemas yet.', span('Serializers also register them when they write.')),
      pager({skip, size: PAGE, total: found.length, onSkip: (/** @type {number} */ to) => this.setState({skip: to})}));
  };

  render() {
    const {name, deleted, many} = this.state;
    return div(
      header({class: 'title'}, h1('Schemas'),
        finder(name, (/** @type {string} */ typed) => this.setState({name: typed, skip: 0}), 'Find a subject'),
        button({type: 'button', 'aria-pressed': deleted, onClick: () => this.setState({deleted: !deleted, skip: 0})}, 'Show deleted'),
        offers('SchemaService/RegisterSchema', 'WRITE', 'TOPIC')
          && button({type: 'button', class: 'main', onClick: () => registerSchema()}, 'Register a schema')),
      h(Live, {about: `${deleted} ${many ? name : ''}`, load: this.load, every: 15, show: this.show}));
  }
}

/** @param {string} id from a record */
const uses = id => div(
  header({class: 'title'}, h1(a({href: '#/schemas'}, 'Schemas'), ` / id ${id}`)),
  h(Live, {about: id, every: 0,
    load: () => all('SchemaService/ListSchemaVersions', 'versions', 1, {id, include_deleted: true}),
    show: (/** @type {{items: Version[], more: boolean}} */ {items, more}) => items.length === 0
      ? nothing('You may describe no subject with this schema.')
      : div(list(items, 'Version'), more && p({class: 'faint'}, 'Further subjects have this schema too.'))}));

const off = () => div(
  header({class: 'title'}, h1('Schemas')),
  nothing('The schema registry is off on this broker.',
    span('Set ', code('schemas.port'), ', or run ', code('weirlog dev --schemas 8081'), '.')));

/** @type {(subject?: string, version?: string, other?: string) => unknown} */
export function schemas(subject, version, other) {
  const id = new URLSearchParams(query()).get('id');
  return !servesSchemas() ? off() : subject ? h(Subject, {subject, version, other}) : id ? uses(id) : h(Subjects, {});
}
