// Actions that move leaders and replicas.
// @ts-nocheck
import {div, p, strong} from '../js/dom.js';
import {explain, rpc} from '../js/api.js';
import {count, plural} from '../js/format.js';
import {act} from '../js/action.js';
import {findings} from '../js/findings.js';
import {table} from '../js/table.js';

const REQUEST_MAX = 1000;
const SHOWN_MAX = 100;
const NO_LOSS = 'No acknowledged record is lost. Writers and readers follow the new leaders after a short pause.';

/** Splits the items into calls of at most REQUEST_MAX partitions. */
async function inParts(items, call) {
  const answers = [];
  for (let i = 0; i < items.length; i += REQUEST_MAX) {
    answers.push(await call(items.slice(i, i + REQUEST_MAX)));
  }
  return answers;
}

/** Moves all leaders off a broker, so that it can be stopped, or lets it lead again. */
export const drain = broker => {
  const id = broker.broker_id ?? 0;
  const cancel = broker.draining;
  act({
    title: cancel ? `Stop draining broker ${id}` : `Move leaders away from broker ${id}`,
    verb: cancel ? 'Stop draining' : 'Move them',
    plan: async () => {
      if (cancel) {
        return p(`Broker ${id} may lead partitions again.`);
      }
      const [check, {findings: list}] = await Promise.all(
        [rpc('ClusterService/CheckStop', {broker_id: id}), explain('broker', id)]);
      return div(
        p('Partitions that get another leader: ', strong(count(check.leaderships_to_move)),
          `. Broker ${id} remains a follower, and leads no partition until you stop draining it.`),
        p(NO_LOSS),
        list.length > 0 && findings(list));
    },
    apply: async () => {
      await rpc('ClusterService/DrainBroker', {broker_id: id, cancel});
      return cancel ? `Broker ${id} can lead partitions again.` : `The leaders are moving away from broker ${id}.`;
    },
  });
};

/** Moves each partition's leadership back to its preferred replica. */
export const restoreLeaders = name => {
  let moved = [];
  act({
    title: `Move leaders of ${name} back`,
    verb: 'Move them',
    plan: async () => {
      const {topic} = await rpc('AdminService/DescribeTopic', {name});
      moved = topic.partitions.filter(one => one.leader && (one.leader.broker_id ?? 0) !== one.replicas[0]);
      return moved.length === 0 ? 'Every partition is led by its preferred broker, or has no leader: there is nothing to move.' : div(
        p('Partitions that return to their preferred leader, if it is in sync: ', strong(count(moved.length))),
        p(NO_LOSS),
        table({label: 'Plan', rows: moved.slice(0, SHOWN_MAX), key: one => one.partition, columns: [
          {title: 'Partition', cell: one => one.partition ?? 0},
          {title: 'Leader now', cell: one => one.leader.broker_id ?? 0},
          {title: 'After', cell: one => one.replicas[0]},
        ]}));
    },
    apply: async () => {
      const partitions = moved.map(one => ({topic: name, partition: one.partition}));
      const answers = await inParts(partitions, part =>
        rpc('AdminService/ElectLeaders', {kind: 'ELECTION_KIND_PREFERRED', partitions: part}));
      const elected = answers.flatMap(one => one.outcomes ?? []).filter(one => one === 'ELECTION_OUTCOME_ELECTED');
      return `${plural(elected.length, 'partition')} of ${moved.length} got the preferred leader.`;
    },
  });
};

/** Spreads a topic's replicas evenly over the brokers. */
export const spread = name => {
  let moves = [];
  act({
    title: `Spread the replicas of ${name}`,
    verb: 'Move them',
    plan: async () => {
      const {brokers = []} = await rpc('ClusterService/DescribeCluster');
      const ids = brokers.filter(one => !one.fenced && !one.draining).map(one => one.broker_id ?? 0);
      moves = (await rpc('AdminService/PlanReassignment', {topic: {name, broker_ids: ids}})).moves ?? [];
      return moves.length === 0 ? 'The replicas are spread evenly already: there is nothing to move.' : div(
        p('Partitions that move: ', strong(count(moves.length)), '. Their records are copied first; clients are not affected.'),
        table({label: 'Plan', rows: moves.slice(0, SHOWN_MAX), key: one => one.partition, columns: [
          {title: 'Partition', cell: one => one.partition ?? 0},
          {title: 'Replicas now', cell: one => one.current.broker_ids.join(', ')},
          {title: 'After', cell: one => one.target.broker_ids.join(', ')},
        ]}));
    },
    apply: async () => {
      await inParts(moves.map(({topic, partition, target}) => ({topic, partition, target})), part =>
        rpc('AdminService/AlterReassignments', {moves: part, only_settled: true}));
      return 'The partitions are moving: the list shows their target brokers.';
    },
  });
};
