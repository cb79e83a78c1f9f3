// What can be wrong with a backup of MediaWiki alone.
import { type Damage, replaceIn, zerosIn } from '../support/damages.ts';

export const zeros = zerosIn('**');

/** Production runs another MediaWiki than the compose file names: a column that each page needs has another name. */
export const otherSchema: Damage = ({ dump }) => replaceIn(dump, /`rev_actor`/g, '`rev_user`');
