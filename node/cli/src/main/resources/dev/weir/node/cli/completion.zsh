#compdef weir

# Sets choices and files for a place in the command line; fails for an unknown place.
_weir_lookup() {
  case $1 in
#CASES
    *) return 1 ;;
  esac
}

_weir() {
  local place=weir previous=${words[CURRENT-1]} word files
  local -a choices
  for word in "${(@)words[2,CURRENT-1]}"; do
    [[ $word != -* ]] && _weir_lookup "$place $word" && place="$place $word"
  done
  compset -P 1 '--*=' && previous=${IPREFIX%=}
  if [[ $previous != -?* ]] || ! _weir_lookup "$place $previous"; then
    [[ $PREFIX == -* ]] && place="$place -"
    _weir_lookup "$place"
  fi
  compadd -a choices || { $files && _files }
}

# From a directory of $fpath, zsh runs this file as the function.
if [[ $funcstack[1] == _weir ]]; then _weir; else compdef _weir weir; fi
