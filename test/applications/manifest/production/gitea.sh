# shellcheck shell=bash
# Gitea through its API and git: commits, issues with attachments and downloaded archives; then git gc and the archive clean-up.
data=$PWD/gitea
declare -a issues

gitea() { docker exec --user git gitea gitea "$@"; }
api() { http --request "$1" --header "Authorization: token $token" "localhost:3000/api/v1/$2" "${@:3}"; }
is_up() { http localhost:3000/api/healthz; }
dump() { docker exec gitea-db-1 pg_dump --username=gitea; }
has_none() { [ -z "$(find "$data" -type f -path "$1")" ]; }

set_up() {
  mkdir --parents "$data/gitea/conf"
  { cat /mnt/applications/gitea/app.ini && printf '%s\n' '[security]' 'INSTALL_LOCK = true' 'SECRET_KEY = the-key-of-production'; } >"$data/gitea/conf/app.ini"
  docker compose up --detach
  retry is_up
  gitea admin user create --admin --username owner --password owner-secret --email owner@example.org
  token=$(gitea admin user generate-access-token --username owner --scopes all --raw)
}

work() {
  local name=project-$(($1 % 2))
  local clone=/srv/clones/$name
  if [ ! -d $clone ]; then
    api POST user/repos --json "{\"name\": \"$name\"}" --output /dev/null
    git init --quiet --initial-branch=main $clone
  fi
  for table in {1..5}; do seq "$1" "$table" 900 >"$clone/table-$1-$table.txt"; done
  git -C $clone add .
  git -C $clone -c user.name=Owner -c user.email=owner@example.org commit --quiet --message "Add tables $1"
  git -C $clone push --quiet "http://owner:$token@localhost:3000/owner/$name.git" main
  issues[$1]=repos/owner/$name/issues/$(api POST repos/owner/$name/issues --json "{\"title\": \"Finding $1\"}" | field number)
  for file in "/uploads/$1"/*; do api POST "${issues[$1]}/assets" --form "attachment=@$file" --output /dev/null; done
  retry api GET repos/owner/$name/archive/main.zip
}

delete() { api DELETE "${issues[$1]}"; }

clean_up() {
  api POST admin/cron/git_gc_repos
  api POST admin/cron/delete_repo_archives
  retry has_none '*.git/objects/??/*'
  retry has_none '*/repo-archive/*'
}
