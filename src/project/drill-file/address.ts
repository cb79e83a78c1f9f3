// Where a runbook looks for the backup: a path of the manager, a folder behind ssh, or a bucket, written as its tools write them.
import { posix } from 'node:path';

export type Address = { readonly kind: 'manager'; readonly path: string } | SshAddress | BucketAddress;

export interface SshAddress {
  readonly kind: 'ssh';
  readonly user: string;
  readonly host: string;
  readonly port: number;
  /** Absolute. */
  readonly path: string;
}

export interface BucketAddress {
  readonly kind: 'bucket';
  /** Undefined for AWS, in any region. */
  readonly server: { readonly host: string; readonly port: number; readonly hasTls: boolean } | undefined;
  readonly bucket: string;
  /** In the bucket, with a slash in front. */
  readonly path: string;
}

const HOST = String.raw`(?<host>[a-z\d](?:[\w.-]*[a-z\d])?)`;
const USER = String.raw`(?:(?<user>\w[\w.-]*)@)?`;
const PORT = String.raw`(?::(?<port>\d{1,5}))?`;
const IN_BUCKET = String.raw`(?<bucket>[a-z\d][\w.-]*)(?<path>/.*)?`;
const whole = (pattern: string): RegExp => new RegExp(`^${pattern}$`, 'i');

const AWS = whole(`s3://${IN_BUCKET}`);
/** As restic has it. */
const S3_SERVER = whole(`s3:(?:(?<scheme>https?)://)?${HOST}${PORT}/${IN_BUCKET}`);
/** A path of restic starts at the home folder unless it has two slashes; one of borg does if it begins with `/./` or `/~/`. */
const SSH_URL = whole(`(?<scheme>ssh|sftp)://${USER}${HOST}${PORT}(?<path>/.*)`);
const SSH_SHORT = whole(`(?:sftp:)?${USER}${HOST}:(?!//)(?<path>.*)`);
/** Kinds of restic's repositories that would pass for a host. */
const OTHER_KINDS = /^(?:s3|b2|gs|azure|swift|rest|rclone|local):/i;

export const homeOf = (user: string): string => (user === 'root' ? '/root' : `/home/${user}`);

/** @returns undefined for what the lab has no server for */
export function parseAddress(text: string): Address | undefined {
  if (text.startsWith('/')) return { kind: 'manager', path: text };
  const inBucket = (AWS.exec(text) ?? S3_SERVER.exec(text))?.groups;
  if (inBucket) {
    const { scheme, host, port, bucket = '', path = '/' } = inBucket;
    const hasTls = scheme?.toLowerCase() !== 'http';
    const server = host && { host: host.toLowerCase(), port: Number(port ?? (hasTls ? 443 : 80)), hasTls };
    return { kind: 'bucket', server: server || undefined, bucket, path: posix.normalize(path) };
  }
  if (OTHER_KINDS.test(text)) return undefined;
  const {
    scheme,
    user = 'root',
    host,
    port,
    path,
  } = (SSH_URL.exec(text) ?? SSH_SHORT.exec(text))?.groups ?? {};
  if (host === undefined || path === undefined) return undefined;
  const named = path.replace(scheme === 'sftp' ? /^\// : /^\/(?=[.~]\/)/, '').replace(/^~(?=\/|$)/, '.');
  return {
    kind: 'ssh',
    user,
    host: host.toLowerCase(),
    port: Number(port ?? 22),
    path: named.startsWith('/') ? posix.normalize(named) : posix.join(homeOf(user), named || './'),
  };
}

/** Undefined for the manager itself. */
export const hostOf = (address: Address): string | undefined =>
  address.kind === 'ssh'
    ? address.host
    : address.kind === 'bucket'
      ? (address.server?.host ?? 's3.amazonaws.com')
      : undefined;

/** Each container has its own loopback interface, so no server of the lab can answer there. */
export const isLoopback = (address: Address): boolean =>
  /^(?:localhost|127\.[\d.]+)$/.test(hostOf(address) ?? '');
