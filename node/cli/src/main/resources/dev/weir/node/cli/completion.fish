# Prints whether files are offered at a place in the command line, then its words.
function __weir_lookup
    switch $argv[1]
#CASES
        case '*'; return 1
    end
end

function __weir_complete
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    set -l previous $words[-1]
    set -l place weir
    set -l prefix ''
    set -l found
    for word in (string match -v -- '-*' $words[2..])
        __weir_lookup "$place $word" >/dev/null; and set place "$place $word"
    end
    if set -l parts (string match -r -- '^(--[^=]+)=(.*)' "$current")
        set previous $parts[2]
        set prefix $parts[2]=
        set current $parts[3]
    end
    if not string match -qr -- '^-.' $previous; or not set found (__weir_lookup "$place $previous")
        string match -q -- '-*' "$current"; and set place "$place -"
        set found (__weir_lookup $place)
    end
    test $found[1] = true; and set -a found (__fish_complete_path "$current")
    string join -- \n $prefix$found[2..]
end

complete -c weir -f -a '(__weir_complete)'
