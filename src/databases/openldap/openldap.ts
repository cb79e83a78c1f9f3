// OpenLDAP, from what slapcat has written.
import type { DataStore } from '../data-store.ts';
import { oneNumber } from '../database.ts';
import { called } from '../find-backups.ts';
import type { Tool } from '../tool.ts';

const slapadd = (needs: Tool['needs']): Tool => ({
  name: 'slapadd',
  needs,
  async restore({ run }) {
    const command =
      'rm -f /var/lib/ldap/*.mdb; slapadd -q -n 1 && chown -R "$(stat -c %u:%g /var/lib/ldap)" /var/lib/ldap';
    await run({ command, readsBackup: true });
  },
});

export const OPENLDAP: DataStore = {
  name: 'OpenLDAP',
  images: /^(?:openldap|slapd|ldap)$/,
  data: /^\/var\/lib\/(?:ldap|openldap)|^\/etc\/ldap\/slapd\.d|^\/bitnami\/openldap/,
  findBackups: called(/\.ldif$/i),
  writtenBy: 'slapcat',
  // Bitnami has other paths. The image of osixia has no configuration before its first start.
  tool: ({ image }) =>
    image.includes('bitnami') ? undefined : slapadd(image.includes('osixia') ? 'set-up' : 'stopped'),
  isSetUp: ({ ports, commands }) => ports.length > 0 && !commands.includes('/container/run/startup/'),
  count: oneNumber('entries', 'slapcat -n 1 | grep -c ^dn:'),
};
