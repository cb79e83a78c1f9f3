// Reads where cp, mv, rsync, scp, `docker cp` and the clients of object stores put files.
import { posix } from 'node:path';
import type { Call } from '../../../support/shell/call.ts';
import { addressesIn } from '../fetched.ts';
import type { JobCommand, Transfer } from './command.ts';
import { type Location, UNKNOWN_ADDRESS } from './locations.ts';

export const COPIES = /^(?:cp|mv|rsync|scp|aws|s3cmd|rclone)$/;
const OF_OBJECTS = /^(?:aws|s3cmd|rclone)$/;
const UPLOADS = /^(?:cp|mv|put|sync|(?:copy|move)(?:to)?|rcat)$/;

const nameOf = (word: string): string => posix.basename(word.replace(/^[^/]*:/, ''));
/** No command says whether a path is a file. If this is wrong, the drill finds nothing at its path. */
const isFile = (word: string): boolean => posix.extname(nameOf(word)) !== '';

/** @param locate for operands that are not paths of the command's own view */
export function readCopy(
  { call, view, stdin, directories }: JobCommand,
  operands: readonly string[],
  locate?: (word: string) => Location,
): Transfer[] {
  const { program, words } = call;
  const verb = OF_OBJECTS.test(program) ? operands.findIndex((word) => UPLOADS.test(word)) : undefined;
  if (verb === -1) return [];
  const last = operands.at(-1) ?? '';
  const destination = withServer(last, call);
  const target = locate?.(destination) ?? view.locate(destination, call);
  if (stdin !== undefined) return [{ source: stdin, target }];
  const isDirectory = /[/:]$/.test(last) || directories.includes(target) || view.isMountPoint(target);
  const mirrors =
    verb !== undefined && (program === 'rclone' || words.includes('sync') || words.includes('--recursive'));
  return operands.slice((verb ?? -1) + 1, -1).flatMap((word) => {
    const isContents =
      word.endsWith('/.') || (program === 'rsync' && word.endsWith('/')) || (mirrors && !isFile(word));
    // A directory with a new name each night would have to be created first.
    const isInto =
      isDirectory || (isFile(word) ? !isFile(last) && !nameOf(last).includes('$') : program === 'rsync');
    const to = isInto && !isContents ? `${target}/${nameOf(word)}` : target;
    const parts = locate
      ? [{ source: locate(word), below: '' }]
      : view.contentsOf(posix.resolve(call.folder, word));
    return parts.map(({ source, below }) => ({
      source,
      target: below ? `${to}/${below}` : to,
      isMove: program === 'mv',
    }));
  });
}

/** Returns a remote address with the S3 endpoint or the ssh port that an option of the call names. */
function withServer(word: string, call: Call): string {
  if (!/^[^/]*:/.test(word)) return word;
  // Only the configuration of rclone says where its remote is.
  if (call.program === 'rclone') return isFile(word) ? `${UNKNOWN_ADDRESS}/${nameOf(word)}` : UNKNOWN_ADDRESS;
  return addressesIn(call).at(-1) ?? word;
}
