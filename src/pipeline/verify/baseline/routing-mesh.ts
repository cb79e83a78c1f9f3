// The routing mesh and virtual IPs: real traffic through every node, if the kernel supports it.
import { orTimedOut } from '../../../support/abort.ts';
import { seconds } from '../../../support/clock.ts';
import { reasonOf } from '../../../support/errors.ts';
import { waitUntil } from '../../../support/poll.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { NAMED_RULES } from '../../../model/check-kinds.ts';
import type { Check } from '../../../model/check.ts';
import { observed, unproven } from '../../../model/observation.ts';
import { DOES_NOT_PROVE, found } from './wording.ts';

/** A new node may learn the addresses of the others' tasks only with the next sync of all, 30 s later (moby#47396). */
const LIMIT = seconds(45);
const ANSWER_LIMIT = seconds(5);
const LONGEST_LINE = 80;

/**
 * Sends an HTTP request for `path` to the published `port` on every node, and expects status 200. Unproven if the kernel has no IPVS:
 * virtual IPs and the mesh then carry no traffic although everything looks healthy (moby#24005, moby#28168).
 */
export const routingMeshAnswers = (swarm: Swarm, port: number, path = '/healthz'): Check => ({
  name: 'routing mesh answers',
  ruleFiles: NAMED_RULES.routingMesh,
  required: false,
  doesNotProve: DOES_NOT_PROVE.routingMesh,
  covers: ['routing mesh'],
  async observe() {
    if (!swarm.kernel.hasIpvs) return unproven(found('kernel-lacks-ipvs'));
    const answers = await Promise.all(
      swarm.nodes.map((node) =>
        waitUntil(
          `an answer from ${node.name}`,
          async () => {
            const answer = await ask(node, port, path);
            return /^HTTP\/1\.[01] 200/.test(answer)
              ? { done: undefined }
              : { notYet: answer || 'no answer' };
          },
          { limit: LIMIT, blame: 'finding' },
        ).catch((error: unknown) =>
          found('routing-mesh-not-answering', { subject: node.name, error: reasonOf(error) }),
        ),
      ),
    );
    return observed({
      compared: answers.length,
      differences: answers.filter((difference) => difference !== undefined),
    });
  },
});

/** Returns the status line. A server may keep the connection open, and many drop a request whose client has closed its side. */
async function ask(node: Node, port: number, path: string): Promise<string> {
  const limit = scaled(ANSWER_LIMIT);
  // Without a limit of its own, each attempt would leave a program on the node that still tries to connect.
  const socket = await node.dial(port, node.address, limit);
  const readLine = async (): Promise<string> => {
    socket.write(`GET ${path} HTTP/1.0\r\nHost: mesh\r\n\r\n`);
    let answer = '';
    for await (const chunk of socket) {
      answer += String(chunk);
      if (answer.includes('\n') || answer.length > LONGEST_LINE) break;
    }
    return answer.slice(0, LONGEST_LINE).split(/\r?\n/)[0] ?? '';
  };
  return orTimedOut(limit, readLine).finally(() => socket.destroy());
}
