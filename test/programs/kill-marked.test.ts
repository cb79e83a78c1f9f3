// What a node runs to end an interrupted program, with the tools of Debian and with those of BusyBox.
import { randomUUID } from 'node:crypto';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { KILL_MARKED } from '../../src/lab/containers/task.ts';
import { needs } from '../support/needs.ts';

const TOOLS = {
  Debian: '',
  BusyBox: 'grep() { busybox grep "$@"; }; ',
};

test.for(Object.entries(TOOLS))(
  'kills only the marked program with %s',
  needs('busybox'),
  async ([, tools]) => {
    const id = randomUUID();
    const start = (mark: string) => execa('sleep', ['60'], { env: { MARK: mark }, reject: false });
    const [marked, other] = [start(id), start(randomUUID())];
    await execa('sh', ['-c', tools + KILL_MARKED, `MARK=${id}`], { reject: false });
    other.kill('SIGINT');
    expect([(await marked).signal, (await other).signal]).toEqual(['SIGTERM', 'SIGINT']);
  },
);
