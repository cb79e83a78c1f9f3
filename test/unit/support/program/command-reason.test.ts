// The one-line reason of a failed command: what was run, and the line of its output that says why it failed.
import { expect, test } from 'vitest';
import { commandName, commandReason } from '../../../../src/support/program/command-reason.ts';

test.for([
  ['pg_restore', 1, 'reading\npg_restore: error: end of file\n', 'pg_restore: end of file'],
  [
    'pg_restore',
    1,
    'pg_restore: error: COPY failed for table "places": ERROR:  no function\nCONTEXT:  SQL function "plain"\nCOPY places, line 1: "1\tJane"',
    'pg_restore: COPY failed for table "places": ERROR:  no function',
  ],
  [
    'docker stack deploy',
    1,
    'non-string key in networks: false',
    'docker stack deploy: non-string key in networks: false',
  ],
  ['tar', 2, '\n', 'tar: exit code 2'],
  ['tar', 137, 'tar: Removing leading /', 'tar: exit code 137'],
  ['ssh', 255, 'ssh: connect to host vault port 22: refused', 'ssh: connect to host vault port 22: refused'],
] as const)('names %s, and its last line or exit code %i', ([command, exitCode, output, reason]) => {
  expect(commandReason(command, exitCode, output)).toBe(reason);
});

test.for([
  [
    'tar',
    'tar: a: Cannot open: No such file or directory\ntar: Exiting with failure status due to previous errors',
    'tar: a: Cannot open: No such file or directory',
  ],
  [
    'psql',
    'psql:x.sql:7: ERROR:  relation "orders" does not exist\nLINE 1: SELECT * FROM orders;\n                      ^',
    'psql: psql:x.sql:7: ERROR:  relation "orders" does not exist',
  ],
  [
    'rsync',
    'rsync: [sender] opendir "/x" failed: Permission denied (13)\nrsync error: some files/attrs were not transferred (see previous errors) (code 23) at main.c(1338) [sender=3.4.1]',
    'rsync: [sender] opendir "/x" failed: Permission denied (13)',
  ],
  [
    'docker stack deploy',
    "unknown flag: --wait\nSee 'docker stack deploy --help'.\n\nUsage:  docker stack deploy [OPTIONS] STACK\n\nDeploy a new stack",
    'docker stack deploy: unknown flag: --wait',
  ],
  [
    'python3',
    'usage: web.py [-h] --port PORT\nweb.py: error: the following arguments are required: --port',
    'python3: web.py: error: the following arguments are required: --port',
  ],
  [
    'git fetch',
    'git@host: Permission denied (publickey).\nfatal: Could not read from remote repository.\n\nPlease make sure you have the correct access rights\nand the repository exists.',
    'git fetch: …: Permission denied (publickey).',
  ],
  [
    'git push',
    'To /srv/shop.git\n ! [rejected]        main -> main (fetch first)\nerror: failed to push some refs to /srv/shop.git\nhint: Updates were rejected',
    'git push: ! [rejected]        main -> main (fetch first)',
  ],
  [
    'git fetch',
    "warning: redirecting\nfatal: unable to access 'https://host/': Could not resolve host\nfatal: fetch-pack failed",
    "git fetch: unable to access 'https://host/': Could not resolve host",
  ],
  [
    'restic snapshots',
    'Fatal: repository does not exist: stat /r/config: no such file\nIs there a repository at the following location?\n/r',
    'restic snapshots: repository does not exist: stat /r/config: no such file',
  ],
  [
    'restic restore',
    '{"message_type":"error","error":{"message":"open \\"/srv/a\\": ciphertext verification failed\\ngithub.com/restic/restic/x\\n\\t/x.go:7"},"during":"restore","item":"/srv/a"}\n{"message_type":"exit_error","code":1,"message":"Fatal: There were 2 errors\\n"}',
    'restic restore: open "/srv/a": ciphertext verification failed',
  ],
  [
    'restic restore',
    'ignoring error for /srv/a: StreamPack: EOF\nFatal: There were 1 errors',
    'restic restore: ignoring error for /srv/a: StreamPack: EOF',
  ],
  [
    'borg create',
    "Local Exception\nTraceback (most recent call last):\nOSError: [Errno 5] Input/output error: '/data/a'\n\nPlatform: Linux vm\nsys.argv: ['borg']\nSSH_ORIGINAL_COMMAND: None",
    "borg create: OSError: [Errno 5] Input/output error: '/data/a'",
  ],
  ['tar', 'tar: Error is not recoverable: exiting now', 'tar: Error is not recoverable: exiting now'],
] as const)('gives the reason of %s, not what it prints after it', ([command, output, reason]) => {
  expect(commandReason(command, 2, output)).toBe(reason);
});

test.for([
  [['docker', 'stack', 'deploy', '--detach=true', '--compose-file', '-', 'shop'], 'docker stack deploy'],
  [['docker', '--host', 'unix:///x.sock', 'system', 'dial-stdio'], 'docker system dial-stdio'],
  [['docker', 'run', '--rm', 'image', 'sh'], 'docker run'],
  [['/usr/bin/docker', 'version', '--format', '{{.Server.Version}}'], 'docker version'],
  [['git', '-C', '/x', '-c', 'a=b', 'fetch', 'origin'], 'git fetch'],
  [['restic', '--repo', 's3:x', 'backup', '/data'], 'restic backup'],
  [['sh', '-c', 'docker stack deploy shop'], 'sh'],
  [['pg_dump', '--format', 'custom', 'shop'], 'pg_dump'],
] as const)('names the command of %j', ([argv, name]) => {
  expect(commandName(argv)).toBe(name);
});

test('does not name the shell of a command that the message already names', () => {
  expect(commandReason('sh', 3, '', { isNamed: true })).toBe('the command exited with code 3');
});
