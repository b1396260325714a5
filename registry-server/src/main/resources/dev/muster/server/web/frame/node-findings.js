// SPDX-License-Identifier: Apache-2.0
/** Judges the cluster by the status of its nodes, as the node that serves this page sees them. Pure functions. */
import { count, list } from '../base/text.js';
import { lacksMajority } from '../data/members.js';
/** @import { Finding, Member, NodeStatus } from '../types.js' */

/** More changes of the leader in 15 minutes are a problem. The alert for Prometheus has the same limit. */
const MAX_LEADER_CHANGES = 3;

/**
 * Returns all findings, the most important one first. Each has a level, a sentence, and the next step if there is one.
 * The level "off" does not affect the cluster yet. `leaderChanges` is their number in the last 15 minutes.
 * A finding that stands for several has the sentences of the others in `similar`.
 * @type {(nodes: Member[], leaderChanges: number) => Finding[]}
 */
export function nodeFindings(nodes, leaderChanges) {
  const majority = Math.floor(nodes.length / 2) + 1;
  const answering = nodes.flatMap(({ node, status }) => (status ? [{ node, status }] : []));
  const silent = nodes.filter(({ status }) => !status);
  const serving = answering.filter(({ status }) => status.ready);
  const isLed = serving.some(({ status }) => status.role === 'leader');
  const spare = serving.length - majority;
  const allProblems = answering.flatMap(({ node, status }) => [
    ...(isLed && !status.ready ? [notReady(node, status)] : []),
    ...(status.grey ? [cannotCommit(status) ? writesFail(node, status) : degraded(node, status)] : []),
    // All others report a node that is down, which is not a second problem.
    ...status.unreachablePorts
      .filter((port) => answering.some((other) => other.node === port.node))
      .map((port) => unreachable(node, port)),
  ]);
  /** @type {Finding[]} */
  const allNotes = answering.flatMap(({ node, status }) =>
    status.warnings.map((warning) => ({
      level: status.urgentWarnings.includes(warning) ? 'warn' : 'off',
      text: `${node}: ${warning}`,
    })),
  );
  const problems = grouped(allProblems, nodes);
  const notes = grouped(allNotes, nodes);
  if (lacksMajority(nodes)) {
    return [noMajority(silent, answering, majority), ...problems, ...notes];
  }
  const outages = problems.filter(({ level }) => level === 'bad');
  const all = [
    ...outages,
    ...silent.map((node) => notAnswering(node, isLed && !outages.length ? spare : undefined)),
    ...(leaderChanges > MAX_LEADER_CHANGES ? [unstable(leaderChanges)] : []),
    ...problems.filter((problem) => !outages.includes(problem)),
  ];
  if (!isLed) {
    return [noLeader(), ...all, ...notes];
  }
  return [...(all.length ? all : [healthy(nodes, spare)]), ...notes];
}

/**
 * Combines findings that differ only in nodes, addresses and numbers. Their `kind` stays the same while the numbers change.
 * @type {(all: Finding[], nodes: Member[]) => Finding[]}
 */
function grouped(all, nodes) {
  const names = new Set(nodes.map(({ node }) => node));
  /** @param {string} word */
  const isFixed = (word) => !/\d/.test(word) && !names.has(word.replace(/[:;,.]$/, ''));
  const groups = new Map();
  for (const finding of all) {
    const kind = finding.text.split(' ').filter(isFixed).join(' ');
    if (groups.has(kind)) {
      groups.get(kind).similar.push(finding.text);
    } else {
      groups.set(kind, { ...finding, kind, similar: [] });
    }
  }
  return [...groups.values()];
}

/** @param {number} spare */
const tolerance = (spare) => `${spare > 0 ? count(spare, 'node') : 'no further node'} can fail without an outage`;

/** @type {(nodes: Member[], spare: number) => Finding} */
const healthy = (nodes, spare) => ({
  level: 'ok',
  text:
    nodes.length === 1
      ? 'The only node serves.'
      : `All ${nodes.length} nodes serve, and ${spare || 'none'} can fail without an outage.`,
});

/** @type {(silent: Member[], answering: {node: string, status: NodeStatus}[], majority: number) => Finding} */
const noMajority = (silent, answering, majority) => ({
  level: 'bad',
  text:
    `The registry accepts no changes here: this node reaches ${answering.length} of ` +
    `${answering.length + silent.length} nodes, and ${majority} are needed.`,
  next:
    `Start ${list(silent.map(({ node }) => node))}, or check the network if they run. ` +
    'Programs keep the lists that they have. What you see here may be old.',
  detail: answering.flatMap(({ node, status }) => (status.notReady ? [`${node}: ${status.notReady}.`] : [])).join(' '),
});

/** @type {() => Finding} */
const noLeader = () => ({
  level: 'bad',
  text: 'No node leads, so changes wait.',
  next: 'The nodes elect a leader, usually within 2 seconds. If this message stays, check the network between them.',
});

/** @type {(changes: number) => Finding} */
const unstable = (changes) => ({
  level: 'warn',
  text: `The nodes have elected a leader ${changes} times in the last 15 minutes. Changes wait each time.`,
  next: 'Restarts and requested transfers count, too. If they do not explain it, check the disks, the load and the network of the nodes.',
});

/** @type {(member: Member, spare?: number) => Finding} */
const notAnswering = ({ node, address, problem }, spare) => ({
  level: 'warn',
  text: `${node} does not answer.${spare === undefined ? '' : ` The registry works, but ${tolerance(spare)}.`}`,
  next: `If ${node} does not run at ${address}, start it. Its log says why it ended.`,
  detail: problem,
});

/** @type {(node: string, status: NodeStatus) => Finding} */
const notReady = (node, status) => ({
  level: 'warn',
  text: `${node} does not serve: ${status.notReady || `it is ${status.role}`}.`,
  next: 'Programs use the other nodes. If this lasts for minutes, read the log of this node.',
});

/** @param {NodeStatus} status */
const cannotCommit = (status) => status.role === 'leader' && status.leaderFaults?.includes('stalled commits');

/** @type {(node: string, status: NodeStatus) => Finding} */
const writesFail = (node, status) => ({
  level: 'bad',
  text: `Writes fail, because the leader ${node} cannot commit.`,
  next: 'The other nodes elect another leader if they form a majority. Start missing nodes, and check the links between them.',
  detail: status.grey,
});

/** @type {(node: string, status: NodeStatus) => Finding} */
const degraded = (node, status) => ({
  level: 'warn',
  text: `${node} is degraded: ${status.grey}.`,
  next: 'Programs prefer the other nodes. Check the disk, the load and the network of its host.',
});

/** @type {(node: string, port: {node: string, address: string}) => Finding} */
const unreachable = (node, port) => ({
  level: 'warn',
  text: `${node} cannot reach ${port.node} at ${port.address}.`,
  next: 'If this message stays, allow connections to this port between the two hosts, and check their MTU.',
});
