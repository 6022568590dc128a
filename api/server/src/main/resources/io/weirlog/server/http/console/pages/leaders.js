// Actions that move leaders and replicas.
import {rpc} from '../js/api.js';
import {act} from '../js/action.js';

/**
 * Moves all leaders off a broker, so that it can be stopped, or lets it lead again.
 *
 * @param {{broker_id?: number, draining?: boolean}} broker
 */
export const drain = ({broker_id: id = 0, draining: cancel}) => act({
  title: cancel ? `Stop draining broker ${id}` : `Move leaders away from broker ${id}`,
  verb: cancel ? 'Stop draining' : 'Move them',
  call: 'ClusterService/DrainBroker',
  request: () => ({broker_id: id, cancel}),
});

/**
 * Moves each partition's leadership back to its preferred replica.
 *
 * @param {{name: string, partition_count: number}} topic
 */
export const restoreLeaders = ({name, partition_count: length}) => act({
  title: `Move leaders of ${name} back`,
  verb: 'Move them',
  call: 'AdminService/ElectLeaders',
  request: () => ({partitions: Array.from({length}, (_, partition) => ({topic: name, partition}))}),
});

/**
 * Spreads a topic's replicas evenly over the brokers.
 *
 * @param {string} name
 */
export const spread = name => act({
  title: `Spread the replicas of ${name}`,
  verb: 'Move them',
  call: 'AdminService/AlterReassignments',
  async request() {
    /** @type {{moves?: {topic: string, partition?: number, target: object}[]}} */
    const {moves = []} = await rpc('AdminService/PlanReassignment', {topic: {name}});
    return {moves: moves.map(({topic, partition, target}) => ({topic, partition, target})), only_settled: true};
  },
});
