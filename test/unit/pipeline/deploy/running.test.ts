// When a drill stops waiting for services, and what it says then.
import { describe, expect, test } from 'vitest';
import { awaitRunning } from '../../../../src/pipeline/deploy/running.ts';
import { seconds } from '../../../../src/support/clock.ts';
import { DrillError } from '../../../../src/support/errors.ts';
import type { Swarm } from '../../../../src/lab/swarm/swarm.ts';
import { ENDED, OF_WEB } from '../../../support/ended-container.ts';

const web = { name: 'web', fullName: 'shop_web' };

/** A swarm whose service never has its task. @param logs of the newest container that ended, at each look */
function swarmWith(why: string, logs: readonly string[], code = 'wait-timeout') {
  let looks = 0;
  const engine = {
    containers: {
      list: async () =>
        why.includes('pending')
          ? []
          : [
              { Id: 'newest', Labels: OF_WEB },
              { Id: 'older', Labels: OF_WEB },
            ],
      inspect: async (Id: string) => ({ Id, ...ENDED }),
      logs: async () => logs[Math.min(looks++, logs.length - 1)] ?? '',
    },
  };
  const swarm = {
    nodes: [{ engine }],
    explainMissing: async () => why,
    async waitForTasks(): Promise<void> {
      await new Promise((done) => setTimeout(done, 20));
      throw new DrillError(`waited 35 s for the services: ${why}`, { code });
    },
  };
  return { swarm: swarm as unknown as Swarm, looks: () => looks };
}

const CRASH = 'shop_web runs 0 of 1 tasks (ready, and an earlier task failed: task: non-zero exit (1))';

describe('a service that does not run', () => {
  test('gives its last line, when it has ended with the same one for long enough', async () => {
    const { swarm, looks } = swarmWith(CRASH, ['starting\nKeyError: SHOP_KEY\n']);
    await expect(
      awaitRunning(swarm, [web], { limit: seconds(60), patience: seconds(1) }),
    ).rejects.toMatchObject({
      blame: 'finding',
      message: 'the log of service "web" says "KeyError: SHOP_KEY"',
    });
    expect(looks()).toBeGreaterThan(1);
  });

  const quick = { limit: seconds(60), patience: seconds(0.1) };

  test('has not changed when only the time in front of its last line has', async () => {
    let second = 10;
    const { swarm } = swarmWith(CRASH, []);
    Object.assign(swarm.nodes[0]?.engine.containers ?? {}, {
      logs: async () => `2026-12-20 14:39:${second++}.664 UTC [${second}] FATAL: no space left`,
    });
    await expect(awaitRunning(swarm, [web], quick)).rejects.toThrow(
      /^the log of service "web" says ".*FATAL: no space left"$/,
    );
    expect(second).toBeLessThan(30);
  });

  test('gives the reason of a server, not the details that follow it in its log', async () => {
    const lines = ['FATAL:  database files are incompatible with server', 'DETAIL:  It was version 15.'];
    const log = lines.map((line) => `2026-12-20 18:18:06.600 UTC [1] ${line}`).join('\n');
    await expect(awaitRunning(swarmWith(CRASH, [log]).swarm, [web], quick)).rejects.toThrow(
      /^the log of service "web" says "FATAL: {2}database files are incompatible with server"$/,
    );
  });

  test('is no finding when MongoDB refuses the kernel', async () => {
    const log =
      '{"s":"F","c":"CONTROL","id":12257600,"msg":"MongoDB cannot start: Linux kernel versions 6.19 and newer"}';
    await expect(awaitRunning(swarmWith(CRASH, [log]).swarm, [web], quick)).rejects.toMatchObject({
      blame: 'lab',
      hint: expect.stringContaining('GLIBC_TUNABLES=glibc.pthread.rseq=1') as string,
    });
  });

  test('says so when its health check ends it', async () => {
    const { swarm } = swarmWith(
      'shop_web runs 0 of 1 tasks (ready, and an earlier task failed: dockerexec: unhealthy container)',
      ['waiting for smtp.example'],
    );
    await expect(awaitRunning(swarm, [web], quick)).rejects.toThrow(
      'the log of service "web" says "waiting for …", and its health check fails',
    );
  });

  test('gives its exit code when it ends without a word, and none of its secrets', async () => {
    await expect(awaitRunning(swarmWith(CRASH, ['']).swarm, [web], quick)).rejects.toThrow(
      'non-zero exit (1) (service web)',
    );
    const { swarm } = swarmWith(CRASH, ['wrong key Geheimnis']);
    await expect(awaitRunning(swarm, [web], quick)).rejects.toThrow(
      'the log of service "web" says "wrong key …"',
    );
  });

  test('is waited for while its last line changes', async () => {
    const lines = Array.from({ length: 12 }, (_, index) => `migration ${index}`);
    const { swarm, looks } = swarmWith(CRASH, [...lines, 'no such column']);
    await expect(awaitRunning(swarm, [web], { limit: seconds(60), patience: seconds(2) })).rejects.toThrow(
      'the log of service "web" says "no such column"',
    );
    expect(looks()).toBeGreaterThan(lines.length);
  });

  test('is named as in the compose file when it never started', async () => {
    const { swarm } = swarmWith(
      'shop_web runs 0 of 1 tasks (pending: no suitable node)',
      [],
      'wait-given-up',
    );
    await expect(awaitRunning(swarm, [web], { limit: seconds(60), patience: seconds(60) })).rejects.toThrow(
      'web runs 0 of 1 tasks (pending: no suitable node)',
    );
  });
});
