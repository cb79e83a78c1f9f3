// Where a volume keeps its data, by its driver and the driver's options.

/** Of the local driver, file systems that a server provides. */
const NETWORK_TYPE = /^(?:nfs|cifs|smb|ceph|glusterfs|lustre)/;

type DriverOptions = Readonly<Record<string, string | undefined>>;

/** Whether the data is outside the node, and so survives it: on a share (`host:/path`, `//host/share`), or with a volume plugin. */
export function isNetworkStorage(driver: string | undefined, options?: DriverOptions | null): boolean {
  if (driver && driver !== 'local') return true;
  const { type = '', o = '', device = '' } = options ?? {};
  if (/(?:^|,)r?bind(?:,|$)/.test(o)) return false;
  return NETWORK_TYPE.test(type) || /^[^/]*:|^\/\//.test(device);
}
