TO="/userdata/homepage"
LIVE="/opt/stacks/cms/data"

mkdir -p $TO
rm -f $TO/homepage_backup_*.sql.gz
sqlite3 $LIVE/notes.db .dump | gzip > $TO/homepage_backup_$(date +%Y%m%d_%H%M%S).sql.gz
