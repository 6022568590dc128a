// The registry's subjects, each with its latest version.
import {Component, a, button, code, div, h, h1, header, link, span} from '../js/dom.js';
import {all, servesSchemas} from '../js/api.js';
import {Live, missing, none, nothing, perhapsMore} from '../js/live.js';
import {offers} from '../js/rights.js';
import {query} from '../js/route.js';
import {table} from '../js/table.js';
import {registerSchema} from './register-schema.js';
import {formatOf, Subject, versionLink} from './subject.js';

/** @import {Version} from './subject.js' */

/** @typedef {{items: Version[], problems: object[]}} Loaded */

/** @type {(loaded: Loaded, title: string) => unknown} */
const list = ({items: rows, problems}, title) => [
  missing(problems),
  table({label: 'Subjects', rows, key: one => `${one.version} ${one.subject}`, find: 'Find a subject', columns: [
    {title: 'Subject', cell: one => a({href: link('schemas', one.subject)}, one.subject)},
    {title: 'Format', cell: formatOf},
    {title, cell: versionLink, number: true},
    {title: 'Id', cell: one => one.id, number: true, wide: true},
  ]}),
  perhapsMore('TOPIC')];

class Subjects extends Component {
  state = {deleted: false};

  load = () => all('SchemaService/ListSchemaVersions', 'versions', {latest_only: true, include_deleted: this.state.deleted});

  /** @param {Loaded} loaded */
  show = loaded => loaded.items.length > 0 ? list(loaded, 'Latest version')
    : none('schemas', ['TOPIC'], nothing('There are no schemas yet.', span('Serializers also register them when they write.')));

  render() {
    const {deleted} = this.state;
    return div(
      header({class: 'title'}, h1('Schemas'),
        button({type: 'button', 'aria-pressed': deleted, onClick: () => this.setState({deleted: !deleted})}, 'Show deleted'),
        offers('SchemaService/RegisterSchema', 'WRITE', 'TOPIC')
          && button({type: 'button', class: 'main', onClick: () => registerSchema()}, 'Register a schema')),
      h(Live, {about: deleted, load: this.load, every: 15, show: this.show}));
  }
}

/** @param {string} id from a record */
const uses = id => div(
  header({class: 'title'}, h1(a({href: '#/schemas'}, 'Schemas'), ` / id ${id}`)),
  h(Live, {about: id, every: 0,
    load: () => all('SchemaService/ListSchemaVersions', 'versions', {id, include_deleted: true}),
    show: (/** @type {Loaded} */ loaded) => loaded.items.length === 0
      ? nothing('You may describe no subject with this schema.')
      : list(loaded, 'Version')}));

const off = () => div(
  header({class: 'title'}, h1('Schemas')),
  nothing('The schema registry is off on this broker.',
    span('Set ', code('schemas.port'), ', or run ', code('weirlog dev --schemas 8081'), '.')));

/** @type {(subject?: string, version?: string, other?: string) => unknown} */
export function schemas(subject, version, other) {
  const id = new URLSearchParams(query()).get('id');
  return !servesSchemas() ? off() : subject ? h(Subject, {subject, version, other}) : id ? uses(id) : h(Subjects, {});
}
