;; Divides by x^300 + x^155 + x^117 + x^89 + 1, a multiple of CRC-32's polynomial, with words of 8 bytes in place of bits.
(module
  (memory (export "memory") 2)

  ;; Adds to each word from $target on the words that lie 145, 183, 211 and 300 before its counterpart from $at on.
  (func (export "fold") (param $at i32) (param $length i32) (param $target i32)
    (local $end i32)
    (local.set $end (i32.add (local.get $target) (local.get $length)))
    (local.set $at (i32.sub (local.get $at) (i32.const 2400)))
    (loop $words
      (v128.store (local.get $target)
        (v128.xor
          (v128.xor
            (v128.xor (v128.load (local.get $at)) (v128.load offset=712 (local.get $at)))
            (v128.xor (v128.load offset=936 (local.get $at)) (v128.load offset=1240 (local.get $at))))
          (v128.load (local.get $target))))
      (local.set $at (i32.add (local.get $at) (i32.const 16)))
      (local.set $target (i32.add (local.get $target) (i32.const 16)))
      (br_if $words (i32.lt_u (local.get $target) (local.get $end))))))
