# shellcheck shell=bash
# Each bash of a runbook reads this first (BASH_ENV). It writes into the terminal, between two zero bytes, when it begins a command, when one
# has failed, and when a function or the shell ends. events.ts reads that.
#
# This takes the traps DEBUG, ERR, RETURN and EXIT, and the options errtrace and functrace. A script may use the same, and has to get what it would get
# without them: so its own traps are kept here, and run where bash would run them. Nothing here may start a process, or change $?, $_ or
# BASH_REMATCH. All state is in one array, which `set -a` does not export.
if [[ -n ${DRILL_TRACE-} && -w $DRILL_TRACE && ($0 == */bash || ($0 != /usr/bin/* && $0 != /usr/sbin/* && $0 != /usr/lib/*)) ]]; then
  declare -A __drill=([terminal]=$DRILL_TRACE [process]=$BASHPID [parent]='' [given]=ET)

  # Returns 0 if the script's own trap has to run. Arguments: the trap, $?, $LINENO, PIPESTATUS, $_.
  __drill_on() {
    case ${FUNCNAME[1]-} in __drill_* | trap) return 1 ;; esac
    local IFS=' ' kind=$1 command=${BASH_COMMAND:0:200} is_new=
    if [[ $kind == DEBUG ]]; then
      [[ -z ${__drill[given]} ]] || __drill_read_options
      # While a trap runs, BASH_COMMAND stays what it was.
      [[ ${__drill[handling]-} != "$command" ]] || return 1
      [[ ${__drill[command]-} == "$command" ]] || is_new=1
      __drill[command]=$command __drill[handling]=
      if [[ ${__drill[process]} != "$BASHPID" ]]; then
        __drill[parent]=${__drill[process]} __drill[process]=$BASHPID
        # It shows how the last pipe of a subshell has ended. `$(trap -p)` would no longer print the traps of its parent.
        [[ $command == trap* ]] || __drill_take EXIT
      fi
      case $command in set\ * | shopt\ *) __drill_give_options "$command" ;; esac
    fi
    builtin printf '\0%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\0' \
      "$kind" "$EPOCHREALTIME" "$BASHPID" "${__drill[parent]}" "$3" "$2" "${*:4:$#-4}" "${#BASH_SOURCE[@]}" \
      "${BASH_SOURCE[1]-}" "${command%%$'\n'*}" >>"${__drill[terminal]}"
    [[ -n ${__drill[has_traps]-} && ($kind != DEBUG || -n $is_new) ]] || return 1
    __drill_count_functions
    [[ -z $is_new ]] || __drill_leave_functions
    __drill_find "$kind" || return 1
    __drill[status]=$2
    [[ $kind != ERR ]] || __drill[handling]=$command
  }

  __drill_status() { return "${__drill[status]}"; }
  __drill_done() { __drill[handling]=; }

  # In one line: a trap of the script's own may print $LINENO. With `set -x`, it would print these commands, too.
  __drill_take() {
    # shellcheck disable=SC2016,SC2064 # only the name is filled in now
    builtin trap -- 'if { __drill_on '"$1"' "$?" "$LINENO" "${PIPESTATUS[@]}" "$_"; } 2>/dev/null; then { __drill_status "$_" && : "$_"; } 2>/dev/null; builtin eval -- "${__drill[handler]}"; fi' "$1"
  }

  # While the script sets or prints one of these options, it is its own. No longer: a subshell that comes next would lose the traps.
  __drill_give_options() {
    local letter given=
    case $1 in *[-+]o | *[-+]o\ [\>\|]* | *\$* | shopt*\ -*o*) given=ET ;; esac
    case $1 in *[-+]*E* | *errtrace*) given+=E ;; esac
    case $1 in *[-+]*T* | *functrace*) given+=T ;; esac
    case $1 in set\ --\ *) given= ;; esac
    for letter in E T; do
      [[ $given != *$letter* || -n ${__drill[option,$letter]} ]] || builtin set "+$letter"
    done
    __drill[given]=$given
  }
  __drill_read_options() {
    [[ ${__drill[given]} != *E* ]] || __drill[option,E]=${-//[!E]/}
    [[ ${__drill[given]} != *T* ]] || __drill[option,T]=${-//[!T]/}
    __drill[inherits,ERR]=${__drill[option,E]} __drill[inherits,DEBUG]=${__drill[option,T]} __drill[inherits,RETURN]=${__drill[option,T]}
    __drill[given]=
    builtin set -o errtrace -o functrace
  }

  # A trap belongs to the function that has set it: `ERR,1`. EXIT belongs to the process.
  __drill_count_functions() {
    local name depth=0
    for name in "${FUNCNAME[@]:0:${#FUNCNAME[@]}-1}"; do
      case $name in __drill_* | trap | source) ;; *) depth=$((depth + 1)) ;; esac
    done
    __drill[depth]=$depth
    ((depth <= ${__drill[deepest]:-0})) || __drill[deepest]=$depth
  }
  # It stays when the function returns.
  __drill_leave_functions() {
    local kind depth
    for ((depth = __drill[depth] + 1; depth <= ${__drill[deepest]:-0}; depth++)); do
      for kind in ERR DEBUG RETURN; do
        [[ -z ${__drill[$kind,$depth]+set} ]] || __drill[$kind,${__drill[depth]}]=${__drill[$kind,$depth]}
        builtin unset "__drill[$kind,$depth]"
      done
    done
    __drill[deepest]=${__drill[depth]}
  }
  # Returns 0 if the script has a trap here. With `-p`, also that of the parent of a subshell.
  __drill_find() {
    local kind=$1 depth own is_set='' is_inherited=${__drill[inherits,$1]-} here=${__drill[depth]}
    [[ $kind != EXIT ]] || here=0
    [[ -n $is_inherited || ${2-} == -p || ${__drill[owner,$kind]-} == "$BASHPID" ]] || return 1
    for ((depth = 0; depth <= ${__drill[deepest]:-0}; depth++)); do
      [[ -n ${__drill[$kind,$depth]+set} ]] || continue
      own=${__drill[$kind,$depth]}
      if ((depth == here)) || { [[ -n $is_inherited ]] && ((depth < here)); }; then is_set=1; fi
    done
    [[ -n $is_set ]] || return 1
    # With `set -e`, the result of a trap is no error.
    __drill[own]=$own __drill[handler]=$own$'\n{ __drill_done "$_"; } 2>/dev/null'
  }
  __drill_keep() {
    local kind=$1 depth here=${__drill[depth]} is_inherited=${__drill[inherits,$1]-}
    [[ $kind != EXIT ]] || here=0
    if [[ (-z $is_inherited && ${__drill[owner,$kind]-} != "$BASHPID") || (-n $is_inherited && $2 == -) ]]; then
      for ((depth = 0; depth <= ${__drill[deepest]:-0}; depth++)); do builtin unset "__drill[$kind,$depth]"; done
    fi
    __drill[has_traps]=1 __drill[owner,$kind]=$BASHPID __drill[$kind,$here]=$2
    [[ $2 != - ]] || builtin unset "__drill[$kind,$here]"
    [[ $kind != EXIT ]] || __drill_take EXIT
  }

  __drill_print_traps() {
    local kind
    (($#)) || builtin set -- EXIT {1..64} DEBUG ERR RETURN
    for kind; do
      case ${kind^^} in
        0) __drill_print_traps EXIT ;;
        EXIT | ERR | DEBUG | RETURN) ! __drill_find "${kind^^}" -p || builtin printf 'trap -- %s %s\n' "${__drill[own]@Q}" "${kind^^}" ;;
        *) builtin trap -p "$kind" ;;
      esac
    done
  }
  __drill_trap() {
    local handler=- kind status=0
    __drill_count_functions
    __drill_leave_functions
    case ${1--p} in
      -p) __drill_print_traps "${@:2}"; return ;;
      -l) builtin trap -l; return ;;
      --) shift ;;
    esac
    if (($# > 1)) && [[ -z $1 || $1 == *[!0-9]* ]]; then
      handler=$1
      shift
    fi
    for kind; do
      case ${kind^^} in
        0) __drill_keep EXIT "$handler" ;;
        EXIT | ERR | DEBUG | RETURN) __drill_keep "${kind^^}" "$handler" ;;
        *) builtin trap -- "$handler" "$kind" || status=$? ;;
      esac
    done
    return "$status"
  }
  trap() { { __drill_trap "$@" || return; } 2>/dev/null; }

  __drill_start() {
    __drill_read_options
    __drill_take EXIT
    __drill_take ERR
    __drill_take RETURN
    __drill_take DEBUG
  }
  __drill_start
fi
