# Sets choices and files for a place in the command line; fails for an unknown place.
_weir_lookup() {
  case $1 in
#CASES
    *) return 1 ;;
  esac
}

_weir() {
  local place=weir current=$2 previous=$3 word choices files
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    [[ $word != -* ]] && _weir_lookup "$place $word" && place="$place $word"
  done
  [[ $previous == = ]] && previous=${COMP_WORDS[COMP_CWORD-2]}
  if [[ $previous != -?* ]] || ! _weir_lookup "$place $previous"; then
    [[ $current == -* ]] && place="$place -"
    _weir_lookup "$place"
  fi
  COMPREPLY=($(compgen -W "${choices[*]}" -- "$current"))
  $files || compopt +o default 2>/dev/null
  return 0
}

complete -o default -F _weir weir
