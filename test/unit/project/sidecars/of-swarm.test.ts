// Which services of a restored swarm make backups.
import { expect, test } from 'vitest';
import type { ServiceSpec } from '../../../../src/lab/engine/api.ts';
import { STACK_LABEL } from '../../../../src/lab/swarm/service/service-spec.ts';
import { findSidecarsOfSwarm } from '../../../../src/project/sidecars/of-swarm.ts';
import { readLocalPath } from '../../../../src/swarm-backup/engine/host-path.ts';
import { localDataRoot } from '../../../../src/swarm-backup/engine/local-data-root.ts';
import { InMemoryCluster, InMemoryEngine } from '../../../support/in-memory-engine.ts';
import { withFiles } from '../compose/files.ts';

type ContainerSpec = NonNullable<ServiceSpec['TaskTemplate']['ContainerSpec']>;

const JOB = '#!/bin/sh\npg_dump shop >/out/shop.sql\n';
const REPOSITORY = { Env: ['RESTIC_REPOSITORY=/nas'] };

test('recognises a sidecar by its spec, its configs, and the scripts on the manager', () =>
  withFiles({ 'save.sh': JOB }, async (directory) => {
    const engine = new InMemoryEngine(new InMemoryCluster(), {}, []);
    const config = async (Name: string, text: string) => ({
      ConfigID: await engine.configs.create({ Name: crypto.randomUUID(), Data: btoa(text) }),
      ConfigName: Name,
      File: { Name },
    });
    const job = await config('save.sh', JOB);
    const scripts = [{ Type: 'bind', Source: directory, Target: '/ops' }];
    const services: Readonly<Record<string, ContainerSpec>> = {
      shop_backup: {},
      shop_cron: {
        Args: ['crond', '-f'],
        Configs: [job, await config('/etc/crontabs/root', '@daily /save.sh')],
      },
      shop_loop: {
        Command: ['sh', '-c'],
        Args: ['while ./save.sh; do sleep 1d; done'],
        Dir: '/ops',
        Mounts: scripts,
      },
      shop_timer: { Image: 'crazymax/swarm-cronjob:1@sha256:0' },
      shop_web: { Args: ['serve'], Configs: [job], Mounts: scripts },
      backup_portal: {},
      wiki_db: { Image: 'postgres:17', ...REPOSITORY },
      wiki_web: REPOSITORY,
      ops_daily: REPOSITORY,
      ops_weekly: REPOSITORY,
    };
    for (const [Name, spec] of Object.entries(services))
      await engine.services.create({
        Name,
        Labels: { [STACK_LABEL]: Name.replace(/_.*/, '') },
        Mode: { Replicated: { Replicas: 0 } },
        TaskTemplate: { ContainerSpec: { Image: 'alpine', ...spec } },
      });
    const found = await findSidecarsOfSwarm({
      engine,
      root: localDataRoot(directory),
      readPath: readLocalPath,
    });
    expect(Object.fromEntries(found)).toEqual({
      shop_backup: 'its name says so',
      shop_cron: 'runs pg_dump in /save.sh',
      shop_loop: 'runs pg_dump in /ops/save.sh',
      shop_timer: 'its image is swarm-cronjob',
      ops_daily: 'has RESTIC_REPOSITORY',
      ops_weekly: 'has RESTIC_REPOSITORY',
    });
  }));
