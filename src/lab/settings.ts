// Settings of an engine that answers, with which no drill can run on it.
import { DrillError } from '../support/errors.ts';
import type { EngineInfo } from './engine/api.ts';

export interface Obstacle {
  readonly detail: string;
  /** What to do. */
  readonly fix: string;
}

const ANOTHER = 'or specify another engine with --engine.';

export const hasSecurityOption = ({ SecurityOptions }: EngineInfo, option: 'rootless' | 'userns'): boolean =>
  (SecurityOptions ?? []).some((one) => one.split(',').includes(`name=${option}`));

/** Nodes are privileged containers, which start containers themselves. */
export function obstacleIn(info: EngineInfo): Obstacle | undefined {
  const { CgroupDriver, OSType } = info;
  if (OSType === 'windows')
    return {
      detail: 'it runs Windows containers, but lab nodes are Linux containers',
      fix: `Switch Docker Desktop to Linux containers, ${ANOTHER}`,
    };
  if (hasSecurityOption(info, 'userns'))
    return {
      detail: 'it uses userns-remap, so it refuses the privileged containers that lab nodes need',
      fix: `Remove userns-remap from /etc/docker/daemon.json and restart Docker, ${ANOTHER}`,
    };
  if (hasSecurityOption(info, 'rootless') && CgroupDriver === 'none')
    return {
      detail: 'it runs rootless without cgroups, so lab nodes cannot start containers',
      fix: `Let systemd delegate cgroups (https://docs.docker.com/engine/security/rootless/tips/#limiting-resources), ${ANOTHER}`,
    };
  return undefined;
}

/** @throws DrillError `unfit-engine` */
export function requireFit(address: string, info: EngineInfo): void {
  const obstacle = obstacleIn(info);
  if (obstacle === undefined) return;
  throw new DrillError(`no drill can run on the engine at ${address}: ${obstacle.detail}`, {
    code: 'unfit-engine',
    hint: obstacle.fix,
  });
}
