// A script does the same whether or not a drill watches it, and no failure is passed over: with each construct of bash, and with random scripts.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { followHere } from '../support/follow-here.ts';
import { randomScript } from './random-script.ts';

const home = await mkdtemp(join(tmpdir(), 'swarm-drill-unchanged-'));
afterAll(() => rm(home, { recursive: true }));

let runs = 0;

/** Scripts write what they do into the file `log`. */
async function compare(script: string) {
  const [plain, watched] = ['plain', 'watched'].map((name) => join(home, `${name}-${runs++}`)) as [
    string,
    string,
  ];
  await Promise.all([plain, watched].map((folder) => mkdir(folder)));
  await writeFile(join(plain, 'restore.sh'), script);
  const alone = await execa('bash', [join(plain, 'restore.sh')], {
    cwd: plain,
    reject: false,
    env: { LC_ALL: 'C' },
  });
  const followed = await followHere(watched, script);
  const logIn = (folder: string) => readFile(join(folder, 'log'), 'utf8').catch(() => '');
  expect({ code: followed.exitCode, log: await logIn(watched) }, script).toEqual({
    code: alone.exitCode,
    log: await logIn(plain),
  });
  return { followed, printed: alone.stderr };
}

test.for([
  'mkdir -p a/b && cd $_ && echo "${PWD##*/}" >../../log',
  '[[ ab =~ (a)(b) ]]\ntrue\necho "${BASH_REMATCH[2]}" >log',
  'false | true | (exit 3)\necho "${PIPESTATUS[*]} $?" >log',
  'set -a\nx=1\ntrap : ERR\nenv | grep -c __drill >log',
  'set -eu\nIFS=:\nset -- a b\necho "$*" >log',
  'set -x\nexec 2>log\nx=1\ntrue',
  'set +o | grep trace >log\nset -E\nset +o | grep trace >>log',
  "trap 'echo $? $LINENO $BASH_COMMAND >>log' ERR\ntrue\nls none",
  "trap 'exit 9' ERR\nf() { false; echo on >>log; }\nf\n( false; echo on >>log )",
  "set -E\ntrap 'echo err >>log' ERR\nf() { false; true; }\nf\nset +E\nf",
  "f() { trap 'echo err >>log' ERR; false; }\ng() { false; true; }\nf\ng\nfalse",
  "trap 'echo err >>log' ERR\nf() { trap - ERR; false; true; }\nf\nfalse",
  "f() { trap 'return 4' ERR; false; echo on >>log; }\nf\necho $? >>log",
  "trap 'echo $? >>log; exit 5' EXIT\nexit 3",
  'set -e\ntrap \'[ -n "" ] && rm x\' EXIT\ntrue',
  "trap 'echo outer >>log' 0\n( trap 'echo inner >>log' EXIT; true )\n( true )\ntrap -p EXIT >>log\necho \"$(trap -p EXIT)\" >>log",
  "trap 'echo never >>log' EXIT\ntrap - EXIT",
  "g() { echo g >>log; }\nf() { trap 'echo return >>log' RETURN; g; echo f >>log; }\nf\ng",
  'trap \'echo "$BASH_COMMAND" >>log\' DEBUG\nf() { x=2; }\nx=1\nf\ntrap - DEBUG\nx=3',
  "trap 'echo term >>log' TERM\nkill $$\necho on >>log\ntrap >>log",
  // With any trap on EXIT, bash may lose a signal that reaches a child before its program starts.
  'sleep 5 &\nsleep 0.5\nkill $!\nwait $!\necho $? >log',
  'yes | head -n 1 >log\necho "${PIPESTATUS[0]}" >>log',
  'exec 10>log 11>&10\necho a >&11\nprintf() { echo own >&10; }\ntrue',
  'set -C\nshopt -s lastpipe inherit_errexit\necho a | read -r x\necho "$x" >log',
  "echo 'false; echo in >>log' >lib\ntrap 'echo err >>log' ERR\n. ./lib",
])('%s', async (script) => {
  await compare(script);
});

test('a program that waits at another terminal asks nothing of the runbook', async () => {
  const other = execa('python3', ['-c', 'import pty; pty.spawn(["sh", "-c", "read x </dev/tty"])'], {
    reject: false,
  });
  try {
    await compare('sleep 1\necho on >log');
  } finally {
    other.stdin.end('\n');
    await other;
  }
});

const SEED = Number(process.env['SWARM_DRILL_SEED'] ?? 1);
const SCRIPTS = Number(process.env['SWARM_DRILL_SCRIPTS'] ?? 40);

test(`${SCRIPTS} random scripts`, { timeout: 5000 * SCRIPTS }, async () => {
  let seen = 0;
  for (let seed = SEED; seed < SEED + SCRIPTS; seed++) {
    const script = randomScript(seed);
    const { followed, printed } = await compare(script);
    // Each command that nobody asks for complains with its line.
    const failed = [...new Set([...printed.matchAll(/unasked-(\d+)/g)].map(([, line]) => Number(line)))];
    const blamed = followed.trouble.map(({ line }) => line);
    expect(blamed, `seed ${seed}\n${script}`).toEqual(expect.arrayContaining(failed));
    if (failed.length === 0 && followed.exitCode === 0) expect(blamed, `seed ${seed}\n${script}`).toEqual([]);
    seen += failed.length;
  }
  expect(seen).toBeGreaterThan(SCRIPTS / 4);
});
