// Which failures of a job the lab has caused, and what the report shows of its pings.
import { expect, test } from 'vitest';
import { blameLab } from '../../../../../src/pipeline/backup/job/lab-limits.ts';
import { JobOutput } from '../../../../../src/pipeline/backup/job/output.ts';
import { showPing } from '../../../../../src/pipeline/backup/storage/pings.ts';

const NO_REGISTRY = 'Error response from daemon: Get "https://example.com/v2/": lookup example.com';

function fail(printed: string, exitCode: number, hasScript: boolean): unknown {
  const output = new JobOutput('the job');
  output.set('manager-1', printed);
  return blameLab(output.failure(exitCode), hasScript);
}

test.for([
  ['curl: (6) Could not resolve host: hc-ping.com', 6, '`pings: [hc-ping.com]`'],
  ["wget: bad address 'kuma.example'", 1, '`pings: [kuma.example]`'],
  ['wget: unable to resolve host address ‘kuma.example’', 4, '`pings: [kuma.example]`'],
  ['curl: (6) Could not resolve host: uptime-kuma', 6, '`pings: [uptime-kuma]`'],
  ['curl: (7) Failed to connect to 192.0.2.7 port 3001 after 0 ms', 7, '`pings: [192.0.2.7:3001]`'],
  ['backup.sh: line 9: mail: command not found', 127, 'sends it'],
  ['backup.sh: line 9: jq: command not found', 127, '`packages`'],
  ['ERROR: unable to select packages:\n  postgresql-client (no such package)', 1, 'when you build the image'],
  [NO_REGISTRY, 18, 'Add it to `pulls`'],
  [`Unable to find image 'alpine:3' locally\n${NO_REGISTRY}`, 125, '`pulls: [alpine:3]`'],
] as const)('is inconclusive after %s', ([printed, exitCode, line]) => {
  expect(fail(printed, exitCode, true)).toMatchObject({
    blame: 'lab',
    hint: expect.stringContaining(line) as string,
  });
});

test.for([
  ['pg_dump: error: could not translate host name "dbb" to address: Name or service not known', 1, true],
  ['Error response from daemon: No such container: shop_db', 1, true],
  ['/shop/.env: line 20: Foods: command not found', 127, true],
  ['sh: 1: pg_dump: not found', 127, false],
] as const)('stays red after %s, without advice about servers', ([printed, exitCode, hasScript]) => {
  expect(fail(printed, exitCode, hasScript)).toMatchObject({
    blame: 'finding',
    message: expect.stringContaining(printed) as string,
    hint: expect.not.stringMatching(/server|ping/) as string,
  });
});

test("is inconclusive if a sidecar can't pull an image", () => {
  expect(fail(`Unable to find image 'alpine:3' locally\n${NO_REGISTRY}`, 125, false)).toMatchObject({
    blame: 'lab',
  });
});

test('is inconclusive after exit code 0 only if a package that it could not install was needed', () => {
  const succeed = (printed: string) => () => {
    const output = new JobOutput('the job');
    output.set('manager-1', `E: Unable to locate package postgresql-client\n${printed}`);
    output.requireSuccess(0);
  };
  expect(succeed('sh: 2: pg_dump: not found')).toThrow('the lab cannot download packages');
  expect(succeed('done')).not.toThrow();
});

test.for([
  ['/5f1e8a52-0c1b-4f55-9d6e-3a1c2b7d9e01/start', '/…/start'],
  ['/key/shop-backup/3', '/…/…/3'],
  ['/api/push/Zx81kq?status=up&msg=OK&ping=', '/api/push/…?status=up&…=OK&ping='],
  ['/bot12345:AAH-token/sendMessage?chat_id=123456', '/…/…?…=…'],
] as const)('shows the ping %s without its secret', ([target, shown]) => {
  expect(showPing({ method: 'GET', host: 'monitor.example', target })).toBe(`GET monitor.example${shown}`);
});
