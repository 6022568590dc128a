// Registers a schema: the first of a subject, or its next version.
import {div} from '../js/dom.js';
import {act, area, choice, field} from '../js/action.js';

/** @typedef {{type: string, text: string, references?: {name: string, subject: string, version: number}[]}} Schema */

/** @type {Record<string, string>} */
export const FORMATS = {SCHEMA_TYPE_AVRO: 'Avro', SCHEMA_TYPE_PROTOBUF: 'Protobuf', SCHEMA_TYPE_JSON: 'JSON Schema'};

/** @param {string} subject Its rights are those to this topic. */
export const topicOf = subject => subject.replace(/(?<=.)-(key|value)$/, '');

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
    call: 'SchemaService/RegisterSchema',
    request,
  });
}
