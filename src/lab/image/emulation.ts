// Whether a machine runs images for another processor: some emulate it, as Docker Desktop does.
import { readdir } from 'node:fs/promises';
import { labFailure } from '../../support/errors.ts';
import type { Engine } from '../engine/engine.ts';
import { outputOf } from '../engine/process.ts';
import { OWNER_LABEL, ownerOf, RUN_LABEL } from '../labels.ts';
import { startTool } from '../tool-container.ts';
import { platformOf } from './platform.ts';

/** Starts a program of the image that does nothing. One without that program is not refused. @param platform of the image @throws DrillError `other-processor` */
export async function requireEmulation(engine: Engine, reference: string, platform: string): Promise<void> {
  const Labels = { [RUN_LABEL]: 'emulation', [OWNER_LABEL]: ownerOf(process.pid) };
  const said = await startTool(engine, { image: reference, argv: ['/bin/true'] }, { Labels })
    .then(async (running) => {
      const { stdout, stderr } = await outputOf(running);
      return `${stdout}${stderr}`;
    })
    .catch(String);
  if (/exec format error/i.test(said)) throw otherProcessor(platform, "the engine's machine");
}

/** The same for this machine. @throws DrillError `other-processor` */
export async function requireEmulationHere(platform: string): Promise<void> {
  if (platform === platformOf(process.arch)) return;
  const emulators = await readdir('/proc/sys/fs/binfmt_misc').catch(() => []);
  if (!emulators.some((name) => /qemu|rosetta/i.test(name))) throw otherProcessor(platform, 'this machine');
}

const otherProcessor = (platform: string, machine: string): Error =>
  labFailure(`the image is for ${platform}, and ${machine} can't run images for that architecture`, {
    code: 'other-processor',
    hint: "Publish the image for the machine's architecture, too. Or enable emulation on the machine: run `docker run --privileged --rm tonistiigi/binfmt --install all`, or install the Debian package qemu-user-static.",
  });
