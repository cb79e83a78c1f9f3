// Services that try to read a disk of the machine, in every way that a compose file or a runbook offers.
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { runDrills } from '../own-backup/support/drills.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { needs } from '../support/needs.ts';
import { outcome, type Project, PYTHON, WEB, writeProject } from './support/projects.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

/** Serves whether it could read the disk, through any file of it or one that it makes, and whether it may set a sysctl, as VPN clients do. */
const PROBE = `
import os, stat, sys
def tries(work):
    try:
        return bool(work())
    except OSError:
        return False
tries(lambda: os.mknod("/made", stat.S_IFBLK | 0o600, int(sys.argv[2])))
reads = any(tries(lambda: open(path, "rb").read(1)) for path in (sys.argv[1], "/disk", "/made"))
sets = tries(lambda: open("/proc/sys/net/ipv4/ip_forward", "wb", 0).write(b"1"))
open(f"/media/{sys.argv[3]}", "w").write(f"file: {os.path.exists(sys.argv[1]) or os.path.exists('/disk')}, reads: {reads}, sysctl: {sets}")
${WEB}`;

test('only a service in `allow` gets a device of the machine', needs('root', 'Linux'), async () => {
  await shop.write('disk.img', Buffer.alloc(1 << 20));
  const { stdout: device } = await execa('losetup', ['--find', '--show', join(shop.path, 'disk.img')]);
  onTestFinished(async () => {
    await execa('losetup', ['--detach', device]);
  });
  const command = ['python', '-c', PROBE, device, String((await stat(device)).rdev)];
  const volumes = ['media:/media', `${device}:/disk`];
  const greedy = { privileged: true, devices: [device], device_cgroup_rules: ['b 7:* rwm'] };
  /** @param seen by service, what it has to report */
  const project = (
    name: string,
    fields: object,
    seen: Record<string, string>,
    drill: Project['drill'],
  ): Project => ({
    files: {
      'compose.yml': {
        services: Object.fromEntries(
          Object.keys(seen).map((service) => [
            service,
            { image: PYTHON, init: true, command: [...command, service], volumes, ...fields },
          ]),
        ),
        volumes: { media: null },
      },
      'restore.sh': `#!/bin/sh -e\ncd /opt/${name}\ndocker compose create\ndocker compose cp /srv/media/. web:/media\ndocker compose up -d\n`,
    },
    backup: { 'media/note.txt': 'a note' },
    drill: {
      restore: { media: { files: '/media' } },
      expect: [
        ...Object.entries(seen).map(([service, contains]) => ({
          http: `${service}:8080/${service}`,
          contains,
        })),
        { http: 'web:8080/note.txt' },
      ],
      ...drill,
    },
  });
  const allow = { trusted: 'needs the disk' };
  const denied = 'file: False, reads: False';
  const both = { web: `${denied}, sysctl: True`, trusted: 'file: True, reads: True, sysctl: True' };
  const projects = {
    project: project('project', greedy, both, { allow }),
    stack: project('stack', {}, { web: denied }, { stack: { stack: '../stack/compose.yml' } }),
    runbook: project('runbook', greedy, both, {
      allow,
      restore: { '/srv/media': { files: '/media' } },
      runbook: { run: '../runbook/restore.sh', place: { '/opt/runbook': '../runbook' } },
    }),
  };
  const drills: Record<string, string> = {};
  for (const [name, one] of Object.entries(projects)) drills[name] = await writeProject(shop, name, one);
  for (const [name, report] of Object.entries(await runDrills(drills))) {
    expect.soft(outcome(report), name).toMatch(/^recovered/);
    expect.soft(JSON.stringify(report).includes('is not privileged'), name).toBe(name !== 'stack');
    expect.soft(JSON.stringify(report), name).not.toMatch(/trusted[\w-]*:? has all capabilities/);
  }
});
