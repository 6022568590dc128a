// Registers a schema: the first of a subject, or its next version.
import {div, p, strong} from '../js/dom.js';
import {rpc} from '../js/api.js';
import {act, area, choice, field} from '../js/action.js';
import {word} from '../js/format.js';
import {demand} from '../js/rights.js';

/** @typedef {{type: string, text: string, references?: {name: string, subject: string, version: number}[]}} Schema */

/** @type {Record<string, string>} */
export const FORMATS = {SCHEMA_TYPE_AVRO: 'Avro', SCHEMA_TYPE_PROTOBUF: 'Protobuf', SCHEMA_TYPE_JSON: 'JSON Schema'};

/** @type {Record<string, (others: string) => string>} */
const PROMISES = {
  none: () => 'Readers may fail at records of another version, because the subject checks no compatibility.',
  backward: others => `Readers with this schema can read the records of ${others}. Update readers before writers.`,
  forward: others => `Readers with ${others} can read the new records. Update writers before readers.`,
  full: others => `This schema and ${others} can read each other’s records.`,
};

/** @param {string} subject Its rights are those to this topic. */
export const topicOf = subject => subject.replace(/(?<=.)-(key|value)$/, '');

/** @type {(call: string, request: object) => Promise<any>} */
const unlessMissing = (call, request) => rpc('SchemaService/' + call, request).catch(error => {
  if (error.status !== 404) {
    throw error;
  }
});

/** @param {{subject: string, schema: Schema}} request */
async function plan(request) {
  const {subject} = request;
  await demand('WRITE', 'TOPIC', topicOf(subject));
  const known = await unlessMissing('LookUpSchema', {...request, as_registration: true});
  if (known) {
    return `${subject} has this schema already, as version ${known.version.version}.`;
  }
  const {compatible, level, incompatibilities = []} = await rpc('SchemaService/CheckCompatibility', request);
  const compatibility = word(level, 'COMPATIBILITY_LEVEL_');
  const reasons = incompatibilities.map((/** @type {{message: string}} */ one) => one.message).join('; ');
  if (!compatible) {
    throw new Error(`The schema breaks the subject’s compatibility (${compatibility}): ${reasons}`);
  }
  const [direction, transitive] = compatibility.split(' ');
  const {versions: [latest] = []} = await unlessMissing('ListSchemaVersions', {subject, latest_only: true}) ?? {};
  return !latest ? p('Subject ', strong(subject), ` gets its first version. Later ones need the compatibility “${compatibility}”.`) : div(
    p('Subject ', strong(subject), ` gets a version after ${latest.version}. Stored records keep their schemas.`),
    p({class: direction === 'none' ? 'notice warn' : ''}, PROMISES[direction](transitive ? 'any earlier version' : `version ${latest.version}`)));
}

/** @param {{subject: string, schema: Schema}} [base] the version to begin with; the new one keeps its references */
export function registerSchema(base) {
  const initial = {subject: base?.subject ?? '', type: base?.schema.type ?? 'SCHEMA_TYPE_AVRO', text: base?.schema.text ?? ''};
  /** @param {typeof initial} entries */
  const request = ({subject, type, text}) => ({subject: subject.trim(), schema: {type, text, references: base?.schema.references}});
  act({
    title: base ? `Add a version to ${base.subject}` : 'Register a schema', verb: 'Register it', initial,
    fields: (values, set) => div(
      !base && field('Subject', values.subject, subject => set({subject}),
        {required: true, autofocus: true, hint: 'Such as orders-value for the values of the topic orders.'}),
      choice('Format', values.type, type => set({type}), Object.entries(FORMATS)),
      area('Text', values.text, text => set({text}), {required: true, rows: 12})),
    plan: entries => plan(request(entries)),
    apply: async entries => {
      const {version} = await rpc('SchemaService/RegisterSchema', request(entries));
      return `The schema is version ${version.version} of ${version.subject}, and has the id ${version.id}.`;
    },
  });
}
