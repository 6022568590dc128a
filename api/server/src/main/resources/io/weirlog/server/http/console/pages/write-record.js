// Writes one record.
import {div, p, strong} from '../js/dom.js';
import {append} from '../js/api.js';
import {act, area, field} from '../js/action.js';
import {whole} from '../js/value.js';

/** Lines like "from: shop". */
const headers = text => text.split('\n').map(line => line.trim()).filter(Boolean).map(line => {
  const at = line.indexOf(':');
  if (at <= 0) {
    throw new Error(`“${line}” is not a header. Write a name and a value, such as “from: shop”.`);
  }
  return {key: line.slice(0, at).trim(), value: line.slice(at + 1).trim()};
});

const request = ({key, value, header, partition}) => ({
  records: [{key: key === '' ? null : key, value, headers: headers(header)}],
  ...partition.trim() === '' ? {} : {partition: Number(partition)},
});

export const writeRecord = (topic, after) => act({
  title: `Write a record to ${topic.name}`,
  verb: 'Write it',
  initial: {key: '', value: '', header: '', partition: ''},
  fields: (values, set) => div(
    field('Key', values.key, key => set({key}), {autofocus: true, hint: 'Empty: none.'}),
    area('Value', values.value, value => set({value})),
    area('Headers', values.header, header => set({header}), {rows: 2, placeholder: 'from: shop', hint: 'One per line.'}),
    field('Partition', values.partition, partition => set({partition}), {inputMode: 'numeric', pattern: '[0-9]*',
      hint: 'Empty: by the key, or any.'})),
  plan: async values => {
    const asked = request(values);
    if (asked.partition !== undefined && !(asked.partition < topic.partition_count)) {
      throw new Error(`${topic.name} has the partitions 0 to ${topic.partition_count - 1}.`);
    }
    return div(p('All readers of ', strong(topic.name), ' get this record, in ',
      strong(asked.partition !== undefined ? `partition ${asked.partition}`
        : values.key === '' ? 'a partition that the broker chooses' : 'the partition of its key'), ':'),
    whole(values.value));
  },
  apply: async values => {
    const {results} = await append(topic.name, request(values));
    return `Written to partition ${results[0].partition}, offset ${results[0].base_offset}.`;
  },
  after,
});
